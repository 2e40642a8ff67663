package io.stele.transport.tls;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Decodes keys. The JDK reads only PKCS#8 and X.509 keys, so PKCS#1 and SEC1 keys are put into that envelope first.
 * This keeps an ASN.1 library out of the client. The format is told by structure, as tools mislabel PEM blocks.
 */
final class KeyFormats {
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final int EC_PARAMETERS = 0xA0;
    private static final int LONG_LENGTH = 0x80;
    private static final byte[] VERSION_0 = {INTEGER, 1, 0};
    /** The algorithm identifier of rsaEncryption, 1.2.840.113549.1.1.1. */
    private static final byte[] RSA = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    /** The object identifier of id-ecPublicKey, 1.2.840.10045.2.1. */
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private interface Decoder<K> {
        K decode(KeyFactory factory) throws InvalidKeySpecException;
    }

    private KeyFormats() {}

    static PrivateKey privateKey(byte[] der) throws GeneralSecurityException {
        Der.checkLengths(der);
        ByteBuffer fields = take(ByteBuffer.wrap(der), SEQUENCE);
        take(fields, INTEGER);
        byte[] pkcs8 = switch (nextTag(fields)) {
            case INTEGER -> encode(SEQUENCE, VERSION_0, RSA, encode(OCTET_STRING, der));
            case OCTET_STRING ->
                encode(SEQUENCE, VERSION_0, encode(SEQUENCE, EC, curve(fields)), encode(OCTET_STRING, der));
            default -> der;
        };
        return decode(factory -> factory.generatePrivate(new PKCS8EncodedKeySpec(pkcs8)));
    }

    static PublicKey publicKey(byte[] der) throws GeneralSecurityException {
        Der.checkLengths(der);
        boolean isPkcs1 = nextTag(take(ByteBuffer.wrap(der), SEQUENCE)) == INTEGER;
        byte[] x509 = isPkcs1 ? encode(SEQUENCE, RSA, encode(BIT_STRING, new byte[1], der)) : der;
        return decode(factory -> factory.generatePublic(new X509EncodedKeySpec(x509)));
    }

    private static <K> K decode(Decoder<K> decoder) throws GeneralSecurityException {
        InvalidKeySpecException failure = new InvalidKeySpecException("not an RSA, ECDSA (named curve) or Ed25519 key");
        for (String algorithm : List.of("RSA", "EC", "EdDSA")) {
            try {
                return decoder.decode(KeyFactory.getInstance(algorithm));
            } catch (InvalidKeySpecException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    private static byte[] curve(ByteBuffer sec1Fields) throws InvalidKeySpecException {
        take(sec1Fields, OCTET_STRING);
        ByteBuffer parameters = take(sec1Fields, EC_PARAMETERS);
        byte[] curve = new byte[parameters.remaining()];
        parameters.get(curve);
        return curve;
    }

    private static int nextTag(ByteBuffer in) {
        return in.hasRemaining() ? in.get(in.position()) & 0xFF : -1;
    }

    /** Consumes one DER element and returns its content. */
    private static ByteBuffer take(ByteBuffer in, int tag) throws InvalidKeySpecException {
        require(in.remaining() >= 2 && (in.get() & 0xFF) == tag);
        int length = in.get() & 0xFF;
        if (length >= LONG_LENGTH) {
            int count = length - LONG_LENGTH;
            require(count <= Short.BYTES && count <= in.remaining());
            length = 0;
            for (int i = 0; i < count; i++) {
                length = (length << Byte.SIZE) | (in.get() & 0xFF);
            }
        }
        require(length <= in.remaining());
        ByteBuffer content = in.slice(in.position(), length);
        in.position(in.position() + length);
        return content;
    }

    private static byte[] encode(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xFF) {
            out.write(LONG_LENGTH + 2);
            out.write(length >> Byte.SIZE);
        } else if (length >= LONG_LENGTH) {
            out.write(LONG_LENGTH + 1);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    private static void require(boolean isWellFormed) throws InvalidKeySpecException {
        if (!isWellFormed) {
            throw new InvalidKeySpecException("not a key in PKCS#1, SEC1, PKCS#8 or X.509 format");
        }
    }
}
