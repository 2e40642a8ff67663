package io.stele.transport.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.security.cert.CertificateParsingException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One DER element of a certificate. The JDK has no public parser for name constraints, and the client carries no ASN.1
 * library. Malformed input throws {@link TlsException}.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Der(int tag, byte[] content) {
    private static final int LONG_LENGTH = 0x80;
    private static final int LENGTH_BYTES_MAX = 3;
    /** Two bytes make an element, which takes twenty times as much heap. */
    private static final int CHILDREN_MAX = 65_536;

    private static final int CONSTRUCTED = 0x20;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    /** DER has none, but the random bytes of a key or a signature can look like a few. */
    private static final int INDEFINITE_LENGTHS_MAX = 64;
    /** Such as the key in a PKCS#8 envelope, and the public key in that. */
    private static final int STRING_DEPTH_MAX = 3;

    /**
     * Precedes each of the JDK's parsers. They also take BER's elements of indefinite length, in quadratic time and by
     * recursion: one MiB of those takes minutes, or overflows the stack.
     */
    static void checkLengths(byte[] encoded) throws CertificateParsingException {
        if (countIndefinite(encoded, 0, encoded.length, 0) > INDEFINITE_LENGTHS_MAX) {
            throw new CertificateParsingException("not DER: it has many elements of indefinite length");
        }
    }

    /** Also looks into strings, which hold the extensions and keys. */
    private static int countIndefinite(byte[] bytes, int from, int to, int depth) {
        int count = 0;
        int at = from;
        while (at + 2 <= to) {
            int tag = bytes[at++] & 0xFF;
            int first = bytes[at++] & 0xFF;
            long length = first < LONG_LENGTH ? first : 0;
            for (int i = LONG_LENGTH; i < first && at < to; i++) {
                length = Math.min(to, (length << Byte.SIZE) | (bytes[at++] & 0xFF));
            }
            count += first == LONG_LENGTH ? 1 : 0;
            if ((tag & CONSTRUCTED) == 0) {
                int end = (int) Math.min(to, at + length);
                if ((tag == BIT_STRING || tag == OCTET_STRING) && depth < STRING_DEPTH_MAX) {
                    count += countIndefinite(bytes, tag == BIT_STRING ? at + 1 : at, end, depth + 1);
                }
                at = end;
            }
        }
        return count;
    }

    /** False also for text, and for several certificates in a row. */
    static boolean isOneElement(byte[] encoded) {
        try {
            return new Der(0, encoded).children().size() == 1;
        } catch (TlsException e) {
            return false;
        }
    }

    List<Der> children() {
        List<Der> children = new ArrayList<>();
        int at = 0;
        while (at < content.length) {
            require(at + 2 <= content.length && children.size() < CHILDREN_MAX);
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

    /** This element with another child at the index. */
    Der with(int index, Der replacement) {
        List<Der> children = children();
        children.set(index, replacement);
        ByteArrayOutputStream changed = new ByteArrayOutputStream();
        children.forEach(child -> changed.writeBytes(child.encoded()));
        return new Der(tag, changed.toByteArray());
    }

    byte[] encoded() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(content.length | 1) / Byte.SIZE;
        if (content.length >= LONG_LENGTH) {
            out.write(LONG_LENGTH + lengthBytes);
        }
        for (int i = lengthBytes - 1; i >= 0; i--) {
            out.write(content.length >>> (i * Byte.SIZE));
        }
        out.writeBytes(content);
        return out.toByteArray();
    }

    /** One character for each byte. */
    String text() {
        return new String(content, ISO_8859_1);
    }

    private static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw new TlsException("a certificate or its extension is malformed");
        }
    }
}
