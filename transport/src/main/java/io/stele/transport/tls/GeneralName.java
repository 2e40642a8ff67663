package io.stele.transport.tls;

import io.netty.util.NetUtil;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** A subject alternative name or a name constraint, of one of the four kinds that Go's {@code crypto/x509} reads. */
record GeneralName(Kind kind, Der value) {
    static final String SUBJECT_ALTERNATIVE_NAME = "2.5.29.17";

    enum Kind {
        EMAIL(0x81),
        DNS(0x82),
        URI(0x86),
        IP(0x87);

        private final int tag;

        Kind(int tag) {
            this.tag = tag;
        }
    }

    /** Null for another kind, such as a directory name. */
    static GeneralName of(Der element) {
        return Arrays.stream(Kind.values())
                .filter(kind -> kind.tag == element.tag())
                .map(kind -> new GeneralName(kind, element))
                .findAny()
                .orElse(null);
    }

    /** Reads the extension itself, because the JDK drops all names if it dislikes one. */
    static List<GeneralName> alternativeNames(X509Certificate certificate) {
        return Der.sequence(certificate, SUBJECT_ALTERNATIVE_NAME).stream()
                .map(GeneralName::of)
                .filter(Objects::nonNull)
                .toList();
    }

    String text() {
        if (kind != Kind.IP) {
            return value.text();
        }
        int length = value.content().length;
        if (length != 4 && length != 16) {
            throw new TlsException("a certificate has an IP address of " + length + " bytes");
        }
        return NetUtil.bytesToIpAddress(value.content());
    }
}
