package io.stele.transport.tls;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** The names and dates in a certificate. As in etcd, only subject alternative names identify a host, never the CN. */
public final class Certificates {
    /** The organizational unit (OU) of a certificate that signs its user in to the key browser. */
    static final String BROWSER_UNIT = "stele-browser";

    /** The OU of a member whose host lacks the CA's key. The member's ID follows, in hexadecimal. */
    static final String KEYLESS_UNIT = "stele-keyless-";

    // Types of subject alternative names.
    static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private Certificates() {}

    public static boolean isKeyPair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        if (!key.getAlgorithm().equals(publicKey.getAlgorithm())) {
            return false;
        }
        if (key instanceof RSAKey own && publicKey instanceof RSAKey other) {
            return own.getModulus().equals(other.getModulus());
        }
        Signature signature = Signature.getInstance(key instanceof ECKey ? "SHA256withECDSA" : "EdDSA");
        signature.initSign(key);
        signature.update(publicKey.getEncoded());
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(publicKey.getEncoded());
        return signature.verify(signed);
    }

    /** The subject's most specific common name; empty if it has none. */
    public static String commonName(X509Certificate certificate) {
        return lastInSubject(certificate, "CN");
    }

    public static boolean isForBrowser(X509Certificate certificate) {
        return lastInSubject(certificate, "OU").equals(BROWSER_UNIT);
    }

    /** The member's ID, if this is the certificate of a member whose host lacks the CA's key; otherwise 0. */
    public static long keylessMemberId(X509Certificate certificate) {
        String unit = lastInSubject(certificate, "OU");
        return unit.matches(KEYLESS_UNIT + "[0-9a-f]{1,16}")
                ? Long.parseUnsignedLong(unit.substring(KEYLESS_UNIT.length()), 16)
                : 0;
    }

    private static String lastInSubject(X509Certificate certificate, String type) {
        try {
            String name = "";
            for (Rdn rdn : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                Attribute attribute = rdn.toAttributes().get(type);
                if (attribute != null && attribute.get() instanceof String text) {
                    name = text;
                }
            }
            return name;
        } catch (NamingException e) {
            throw new TlsException("cannot read the subject of " + describe(certificate), e);
        }
    }

    /** Whether the certificate is valid for a host name or an IP address. */
    public static boolean isValidFor(X509Certificate certificate, String host) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        if (address != null) {
            return names(certificate, IP_ADDRESS).stream()
                    .map(NetUtil::createInetAddressFromIpAddressString)
                    .anyMatch(address::equals);
        }
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        int dot = name.indexOf('.');
        String wildcard = dot > 0 ? "*" + name.substring(dot) : name;
        return names(certificate, DNS_NAME).stream()
                .anyMatch(each -> each.equalsIgnoreCase(name) || each.equalsIgnoreCase(wildcard));
    }

    /**
     * etcd's check of a connecting peer: its certificate names no host at all, or the address that it connects from, or
     * any DNS name of that address. May block on DNS.
     */
    public static boolean coversRemoteAddress(X509Certificate certificate, InetAddress remote) {
        if (hosts(certificate).isEmpty() || isValidFor(certificate, remote.getHostAddress())) {
            return true;
        }
        List<String> names = names(certificate, DNS_NAME);
        if (names.stream().anyMatch(name -> !name.startsWith("*.") && resolvesTo(name, remote))) {
            return true;
        }
        return !names.isEmpty()
                && (AddressNames.of(remote).stream().anyMatch(each -> covers(names, each))
                        || covers(names, remote.getCanonicalHostName()));
    }

    /** As in etcd, a wildcard here stands for any number of labels. */
    static boolean covers(List<String> names, String reverseName) {
        String host = reverseName.replaceFirst("\\.$", "").toLowerCase(Locale.ROOT);
        return names.stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .anyMatch(name -> name.startsWith("*.") ? host.endsWith(name.substring(1)) : host.equals(name));
    }

    /** The DNS names and IP addresses that the certificate is valid for. */
    public static List<String> hosts(X509Certificate certificate) {
        return Stream.concat(names(certificate, DNS_NAME).stream(), names(certificate, IP_ADDRESS).stream())
                .toList();
    }

    /** The certificate as messages name it. */
    public static String describe(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName();
        return subject.isEmpty()
                ? "certificate without a subject (serial "
                        + certificate.getSerialNumber().toString(16) + ")"
                : "certificate \"" + subject + "\"";
    }

    /** The SHA-256 fingerprint, as browsers and OpenSSL show it. */
    public static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.ofDelimiter(":")
                    .withUpperCase()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new TlsException("cannot encode " + describe(certificate), e);
        }
    }

    /** Why the certificate is not valid now; null if it is. */
    static String validityProblem(X509Certificate certificate) {
        Instant now = Instant.now();
        Instant notBefore = certificate.getNotBefore().toInstant();
        Instant notAfter = certificate.getNotAfter().toInstant();
        if (now.isAfter(notAfter)) {
            return describe(certificate) + " expired at " + notAfter;
        }
        return now.isBefore(notBefore) ? describe(certificate) + " is not valid before " + notBefore : null;
    }

    private static boolean resolvesTo(String name, InetAddress address) {
        try {
            return Arrays.asList(InetAddress.getAllByName(name)).contains(address);
        } catch (UnknownHostException e) {
            return false; // certificates often list names that exist only elsewhere
        }
    }

    public static boolean isSignedBy(X509Certificate certificate, X509Certificate ca) {
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Pairs of type and value. If one is malformed, Java 17 gives none, and the certificate is not trusted. */
    static Collection<List<?>> alternativeNames(X509Certificate certificate) {
        try {
            return Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        } catch (CertificateParsingException e) {
            throw new TlsException("cannot read the subject alternative names of " + describe(certificate), e);
        }
    }

    private static List<String> names(X509Certificate certificate, int type) {
        return alternativeNames(certificate).stream()
                .filter(name -> name.get(0).equals(type))
                .map(name -> (String) name.get(1))
                .map(name -> type == IP_ADDRESS ? shortest(name) : name)
                .toList();
    }

    /** The JDK writes every group of an IPv6 address. */
    private static String shortest(String address) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(address);
        return bytes == null ? address : NetUtil.bytesToIpAddress(bytes);
    }
}
