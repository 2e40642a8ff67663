package io.stele.transport.tls;

/** The supported protocol versions, oldest first. */
public enum TlsVersion {
    TLS_1_2("TLSv1.2"),
    TLS_1_3("TLSv1.3");

    final String protocol;

    TlsVersion(String protocol) {
        this.protocol = protocol;
    }
}
