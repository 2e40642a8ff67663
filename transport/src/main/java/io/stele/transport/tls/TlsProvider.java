package io.stele.transport.tls;

/** The implementation of TLS to use. */
public enum TlsProvider {
    /** The JDK's. It loads no native library. */
    JDK,
    /** BoringSSL through netty-tcnative; the JDK's where that is missing or does not support the keys or suites. */
    NATIVE
}
