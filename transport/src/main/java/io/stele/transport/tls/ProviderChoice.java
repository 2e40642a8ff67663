package io.stele.transport.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses between BoringSSL and the JDK for a client that must present a certificate. BoringSSL is faster, but cannot
 * be configured to take an Ed25519 or P-521 key, or a key usage without digitalSignature, and the certificate is not
 * known until too late. So the JDK serves HTTP clients, which do not retry; Stele's own clients that ask for it; and an
 * address whose last handshake with BoringSSL failed, as gRPC clients retry at once. Thread-safe.
 */
final class ProviderChoice {
    /** Offered by ALPN and never selected: a client says that BoringSSL would refuse its certificate. */
    static final String JDK_REQUEST = "stele-jdk-tls";

    private static final int ADDRESSES_MAX = 4096;
    private static final int NATIVE_CURVE_BITS_MAX = 384;
    private static final int DIGITAL_SIGNATURE = 0;
    private static final List<byte[]> JDK_PROTOCOLS = List.of(alpnEntry("http/1.1"), alpnEntry(JDK_REQUEST));

    /** True once such a certificate has been seen from the address; false while that is only suspected. */
    private final Map<InetAddress, Boolean> addresses = new LinkedHashMap<>(16, 0.75f, true);

    /** Whether BoringSSL can handshake with this leaf, or with the leaves that this CA is likely to sign. */
    static boolean suitsNative(X509Certificate certificate) {
        PublicKey key = certificate.getPublicKey();
        boolean[] usage = certificate.getKeyUsage();
        boolean maySign = usage == null || usage[DIGITAL_SIGNATURE] || certificate.getBasicConstraints() >= 0;
        return maySign
                && (key instanceof RSAKey
                        || (key instanceof ECKey ec && ec.getParams().getOrder().bitLength() <= NATIVE_CURVE_BITS_MAX));
    }

    /** {@code hello}: the first bytes from the client. A wrong guess from them changes only the provider. */
    static boolean asksForJdk(ByteBuf hello) {
        return JDK_PROTOCOLS.stream().anyMatch(entry -> ByteBufUtil.indexOf(Unpooled.wrappedBuffer(entry), hello) >= 0);
    }

    synchronized boolean needsJdk(InetAddress address) {
        return addresses.get(address) != null;
    }

    /** Any failure counts: clients differ in how they give up when no signature algorithm fits their key. */
    synchronized void onNativeFailure(InetAddress address) {
        remember(address, addresses.getOrDefault(address, false));
    }

    /** {@code leaf}: null if the handshake failed. */
    synchronized void onJdkHandshake(InetAddress address, X509Certificate leaf) {
        if (leaf != null && !suitsNative(leaf)) {
            remember(address, true);
        } else {
            addresses.remove(address, false);
        }
    }

    private void remember(InetAddress address, boolean isConfirmed) {
        addresses.put(address, isConfirmed);
        if (addresses.size() > ADDRESSES_MAX) {
            addresses.remove(addresses.keySet().iterator().next());
        }
    }

    private static byte[] alpnEntry(String protocol) {
        return ((char) protocol.length() + protocol).getBytes(US_ASCII);
    }
}
