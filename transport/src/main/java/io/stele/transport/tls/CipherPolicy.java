package io.stele.transport.tls;

import java.util.ArrayList;
import java.util.List;

/**
 * The protocol versions and cipher suites that settings select. As in etcd, the suites of TLS 1.3 are not configurable.
 * TLS 1.2 defaults to ECDHE with AEAD. RC4 and 3DES may be listed, as etcd knows them, but are never negotiated.
 */
record CipherPolicy(List<String> protocols, List<String> suites) {
    private static final List<String> TLS_1_3 =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");
    private static final List<String> DEFAULTS = List.of(
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");
    private static final String KEY_EXCHANGE = "TLS_(ECDHE_ECDSA|ECDHE_RSA|RSA)_WITH_";
    private static final String LEGACY =
            KEY_EXCHANGE + "AES_(128_CBC_SHA|256_CBC_SHA|128_CBC_SHA256|128_GCM_SHA256|256_GCM_SHA384)";
    private static final String BROKEN = KEY_EXCHANGE + "(RC4_128_SHA|3DES_EDE_CBC_SHA)";

    static CipherPolicy of(TlsSettings settings) {
        List<String> suites = new ArrayList<>();
        for (String given : settings.cipherSuites().isEmpty() ? DEFAULTS : settings.cipherSuites()) {
            String name = given.endsWith("_POLY1305") ? given + "_SHA256" : given; // Go's older names
            if (DEFAULTS.contains(name) || name.matches(LEGACY)) {
                suites.add(name);
            } else if (!TLS_1_3.contains(name) && !name.matches(BROKEN)) {
                throw new TlsException("unexpected TLS cipher suite \"" + given + "\"");
            }
        }
        List<String> protocols = new ArrayList<>();
        if (settings.versionMin() == TlsVersion.TLS_1_2 && !suites.isEmpty()) {
            protocols.add(TlsVersion.TLS_1_2.protocol);
        }
        if (settings.versionMax() == TlsVersion.TLS_1_3) {
            protocols.add(TlsVersion.TLS_1_3.protocol);
            suites.addAll(0, TLS_1_3);
        }
        if (protocols.isEmpty()) {
            throw new TlsException("no TLS version from " + settings.versionMin().protocol + " to "
                    + settings.versionMax().protocol + " works with the cipher suites " + settings.cipherSuites());
        }
        return new CipherPolicy(protocols, suites);
    }

    /** The suites of TLS 1.2 only. */
    List<String> configurableSuites() {
        return suites.stream().filter(name -> !TLS_1_3.contains(name)).toList();
    }
}
