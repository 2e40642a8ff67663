package io.stele.node.platform;

import java.security.Security;

/**
 * Turns off the JVM's cache of host names, which ignores their TTL: it keeps an address for 30 s and a failure for
 * 10 s. A peer that returns under its name at a new address would stay unreachable for that long. As with etcd, each
 * lookup then goes to the system's resolver.
 */
public final class NameCache {
    private NameCache() {}

    /** For a process that runs only the server, before its first lookup. The JDK's system properties still apply. */
    public static void disable() {
        Security.setProperty("networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", "0"));
        Security.setProperty(
                "networkaddress.cache.negative.ttl", System.getProperty("sun.net.inetaddr.negative.ttl", "0"));
    }
}
