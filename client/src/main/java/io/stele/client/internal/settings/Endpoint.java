package io.stele.client.internal.settings;

import io.stele.protocol.HostAndPort;
import io.stele.protocol.Secrets;
import java.net.URI;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A server address. For a Unix domain socket, the host is the path and the port is -1. */
public record Endpoint(String host, int port, boolean isTls) {
    static final int PORT_DEFAULT = 2379;

    public boolean isUnix() {
        return port < 0;
    }

    /** Java 17 keeps the class of the last generated {@code equals} that has run, and with it the class loader. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Endpoint that && host.equals(that.host) && port == that.port && isTls == that.isTls;
    }

    @Override
    public int hashCode() {
        return Objects.hash(host, port, isTls);
    }

    @Override
    public String toString() {
        return isUnix() ? host : (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    public static Endpoint parse(String text, boolean isTlsDefault) {
        if (text.startsWith("unix://") || text.startsWith("unixs://")) {
            String path = text.substring(text.indexOf("//") + 2);
            if (path.isEmpty() || path.indexOf(0) >= 0) {
                throw new IllegalArgumentException("endpoint \"" + text + "\" has no valid socket path");
            }
            return new Endpoint(path, -1, text.startsWith("unixs"));
        }
        URI uri;
        try {
            uri = URI.create(text.contains("://") ? text : (isTlsDefault ? "https://" : "http://") + text);
        } catch (IllegalArgumentException e) {
            throw notHostAndPort(text); // without the cause, whose message repeats the text
        }
        HostAndPort named = HostAndPort.of(uri);
        boolean isTls = "https".equals(uri.getScheme());
        if (named == null || !(isTls || "http".equals(uri.getScheme()))) {
            throw notHostAndPort(text);
        }
        return new Endpoint(named.host(), named.port() < 0 ? PORT_DEFAULT : named.port(), isTls);
    }

    private static IllegalArgumentException notHostAndPort(String text) {
        return new IllegalArgumentException("endpoint \"" + Secrets.ofProcess().redact(text) + "\" is not host:port");
    }
}
