package io.stele.transport.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One DER element of a certificate or CRL. The JDK has no public parser for name and policy constraints, and the
 * client carries no ASN.1 library. Malformed input throws {@link TlsException}.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Der(int tag, byte[] content) {
    private static final int LONG_LENGTH = 0x80;
    private static final int LENGTH_BYTES_MAX = 3;

    /** The elements of an extension whose value is a sequence; none if the certificate lacks it. */
    static List<Der> sequence(X509Certificate certificate, String oid) {
        Der value = extension(certificate, oid);
        return value == null ? List.of() : value.children();
    }

    /** Null if the certificate lacks the extension. */
    static Der extension(X509Certificate certificate, String oid) {
        byte[] wrapped = certificate.getExtensionValue(oid);
        return wrapped == null ? null : new Der(0, wrapped).child(0).child(0);
    }

    List<Der> children() {
        List<Der> children = new ArrayList<>();
        int at = 0;
        while (at < content.length) {
            require(at + 2 <= content.length);
            int childTag = content[at++] & 0xFF;
            int length = content[at++] & 0xFF;
            if (length >= LONG_LENGTH) {
                int end = at + length - LONG_LENGTH;
                require(end > at && end - at <= LENGTH_BYTES_MAX && end <= content.length);
                for (length = 0; at < end; at++) {
                    length = (length << Byte.SIZE) | (content[at] & 0xFF);
                }
            }
            require(length <= content.length - at);
            children.add(new Der(childTag, Arrays.copyOfRange(content, at, at + length)));
            at += length;
        }
        return children;
    }

    Der child(int index) {
        List<Der> children = children();
        require(index < children.size());
        return children.get(index);
    }

    /** One character for each byte. */
    String text() {
        return new String(content, ISO_8859_1);
    }

    /** A non-negative integer, at most {@link Integer#MAX_VALUE}. */
    int count() {
        return new BigInteger(1, content)
                .min(BigInteger.valueOf(Integer.MAX_VALUE))
                .intValue();
    }

    /** A copy with one child replaced. */
    Der with(int index, Der child) {
        List<Der> children = children();
        children.set(index, child);
        return of(tag, children);
    }

    static Der of(int tag, List<Der> children) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        children.forEach(child -> content.writeBytes(child.encoded()));
        return new Der(tag, content.toByteArray());
    }

    byte[] encoded() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int lengthBytes = (Integer.SIZE - Integer.numberOfLeadingZeros(content.length) + Byte.SIZE - 1) / Byte.SIZE;
        out.write(content.length < LONG_LENGTH ? content.length : LONG_LENGTH + lengthBytes);
        for (int i = lengthBytes - 1; content.length >= LONG_LENGTH && i >= 0; i--) {
            out.write(content.length >>> (i * Byte.SIZE));
        }
        out.writeBytes(content);
        return out.toByteArray();
    }

    private static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw new TlsException("a certificate or its extension is malformed");
        }
    }
}
