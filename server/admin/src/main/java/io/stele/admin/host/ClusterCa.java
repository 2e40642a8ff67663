package io.stele.admin.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.NetUtil;
import io.stele.admin.files.FileAccess;
import io.stele.admin.files.FileLocks;
import io.stele.admin.files.Owner;
import io.stele.settings.ConfigException;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.CertificateSigner;
import io.stele.transport.tls.Certificates;
import io.stele.transport.tls.Pem;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsException;
import io.stele.transport.tls.TlsSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The cluster's CA. Every voter has its key, and signs its own certificates. So a renewal needs no quorum and no
 * network, and works after all hosts were off for longer than their certificates last. A plain replica's host is
 * keyless: see {@link KeylessClient}.
 */
public final class ClusterCa {
    /** The common name by which members tell each other from clients. */
    public static final String MEMBER_NAME = "stele-member";

    public static final String ROOT = "root";

    /** Of a certificate that only shows whether it is accepted. It allows for clocks that differ. */
    public static final Duration TRIAL_VALIDITY = Duration.ofHours(1);

    private static final int KEY_CERT_SIGN = 5;
    private static final Duration VALIDITY = Duration.ofDays(30 * 365);

    /** Certificates begin this much earlier, for a clock that shows the local time of any zone. */
    private static final Duration BACKDATING = Duration.ofDays(1);

    /** A CA's certificates and its key, as PEM. */
    public record Authority(String certificates, String key) {
        /** Clients keep the certificate for decades, so its first day does not depend on this host's clock. */
        public static Authority create(Instant now) {
            KeyPair keys = CertificateSigner.newKeys();
            String name = "stele-ca-" + UUID.randomUUID();
            X509Certificate certificate = new CertificateSigner(name, keys)
                    .sign(
                            CertificateSigner.Use.AUTHORITY,
                            name,
                            List.of(),
                            keys.getPublic(),
                            Instant.EPOCH.plus(BACKDATING),
                            now.plus(VALIDITY));
            return new Authority(pem(certificate), pem(keys.getPrivate()));
        }

        /** The operator's own. Throws unless the key belongs to a valid CA in the bundle. */
        public static Authority read(Path bundle, Path keyFile) {
            return new Authority(pem(FileAccess.read(bundle, Pem::certificates)), pem(loadValid(bundle, keyFile).key));
        }

        /** Likewise, with only the CA itself and then those above it. */
        public static Authority readChain(Path bundle, Path keyFile) {
            ClusterCa ca = loadValid(bundle, keyFile);
            return new Authority(pem(ca.chainIn(FileAccess.read(bundle, Pem::certificates))), pem(ca.key));
        }

        /** Reads the key once, because it may come through a pipe. */
        private static ClusterCa loadValid(Path bundle, Path keyFile) {
            ClusterCa ca = load(null, bundle, keyFile);
            boolean[] uses = ca.certificate.getKeyUsage();
            if (ca.certificate.getBasicConstraints() < 0
                    || (uses != null && !uses[KEY_CERT_SIGN])
                    || !isValidNow(ca.certificate)) {
                throw new TlsException(Certificates.describe(ca.certificate) + " is no CA, or is not valid now");
            }
            return ca;
        }

        @Override
        public String toString() {
            return "a CA with its key";
        }
    }

    private final HostDirectory directory;
    private final X509Certificate certificate;
    private final PrivateKey key;

    private ClusterCa(HostDirectory directory, X509Certificate certificate, PrivateKey key) {
        this.directory = directory;
        this.certificate = certificate;
        this.key = key;
    }

    /** Discards this host's certificates, so that it gets new keys even if it is a copy of another host. */
    public static void install(HostDirectory directory, Authority authority) throws IOException {
        directory.keepCaUnless(authority.key());
        for (Path file : List.of(
                directory.caCertificate(),
                directory.previousCaKey(),
                directory.nextCaKey(),
                directory.member().certFile(),
                directory.admin().certFile())) {
            Owner.delete(file);
        }
        write(directory, authority);
    }

    /** Makes it the host's only CA. Returns whether a file has changed. */
    public static boolean write(HostDirectory directory, Authority authority) throws IOException {
        boolean isNewKey = directory.owner().update(directory.caKey(), authority.key(), Owner.PRIVATE);
        Owner.delete(directory.keyless());
        return directory.owner().update(directory.caCertificate(), authority.certificates(), Owner.PUBLIC) || isNewKey;
    }

    /**
     * Locks out the member and other commands, because a key and its certificate are two files that must match. A
     * nested call is for the same directory, or for a private copy.
     */
    public static void exclusively(HostDirectory directory, Owner.Action change) throws IOException {
        if (Thread.holdsLock(ClusterCa.class)) {
            change.run();
            return;
        }
        synchronized (ClusterCa.class) {
            try (FileChannel lock = FileLocks.open(directory.path().resolve(".certificates"))) {
                lock.lock();
                change.run();
            }
        }
    }

    /** While the CA is being replaced, the bundle has two certificates. The one that belongs to the key signs. */
    public static ClusterCa load(HostDirectory directory) {
        return load(directory, directory.caCertificate(), directory.caKey());
    }

    /** The next CA while the CA is being replaced, and otherwise the present one. */
    public static ClusterCa loadNewest(HostDirectory directory) {
        return Files.exists(directory.nextCaKey())
                ? load(directory, directory.caCertificate(), directory.nextCaKey())
                : load(directory);
    }

    /** The CA that is being replaced. */
    public static ClusterCa loadPrevious(HostDirectory directory) {
        return load(directory, directory.caCertificate(), directory.previousCaKey());
    }

    /** A CA that was renewed with its key has several certificates. The last valid one counts. */
    private static ClusterCa load(HostDirectory directory, Path bundle, Path keyFile) {
        PrivateKey key = FileAccess.read(keyFile, Pem::privateKey);
        return FileAccess.read(bundle, Pem::certificates).stream()
                .filter(each -> isPair(key, each))
                .reduce((earlier, later) -> isValidNow(later) ? later : earlier)
                .map(each -> new ClusterCa(directory, each, key))
                .orElseThrow(() -> new TlsException(keyFile + " belongs to no certificate in " + bundle));
    }

    private static boolean isValidNow(X509Certificate certificate) {
        Instant now = Instant.now();
        return !now.isAfter(certificate.getNotAfter().toInstant())
                && !now.isBefore(certificate.getNotBefore().toInstant());
    }

    /** Why a member would refuse a member's certificate with these names from this CA; empty if it would not. */
    public String problemWith(List<String> names) {
        Instant now = Instant.now();
        X509Certificate leaf = new CertificateSigner(certificate, key)
                .sign(
                        CertificateSigner.Use.SERVER_AND_CLIENT,
                        MEMBER_NAME,
                        names,
                        CertificateSigner.newKeys().getPublic(),
                        now,
                        now.plus(TRIAL_VALIDITY));
        try {
            TlsContext.forClient(TlsSettings.builder()
                            .trustedCaFile(directory.caCertificate())
                            .build())
                    .verifyPeer(List.of(leaf));
            return "";
        } catch (CertificateException e) {
            return e.getMessage();
        }
    }

    /** Throws unless the present CA and the next can certify a new member at this address. */
    public static void requirePermitted(HostDirectory directory, String address) {
        for (ClusterCa ca : List.of(load(directory), loadNewest(directory))) {
            String problem = ca.problemWith(List.of(address));
            if (!problem.isEmpty()) {
                throw new TlsException("the cluster's CA cannot certify " + address + ": " + problem);
            }
        }
    }

    /** A host finds its CA by the key, so two CAs cannot share one. */
    public void requireDistinctFrom(ClusterCa other) {
        if (pin().equals(other.pin())
                && !certificate.getSubjectX500Principal().equals(other.certificate.getSubjectX500Principal())) {
            throw new TlsException("it has the present CA's key under another name; keep the name, or use a new key");
        }
    }

    /** The CAs above this one that came with it. The members trust all that those have signed. */
    public List<String> issuers() {
        return chain().stream().skip(1).map(Certificates::describe).toList();
    }

    public Instant expiry() {
        return certificate.getNotAfter().toInstant();
    }

    /** With all CAs that the host trusts. */
    public Authority withBundle() {
        return new Authority(pem(Pem.certificates(directory.caCertificate())), pem(key));
    }

    /** With the CAs above it, because strict clients want a path to a root. */
    public Authority authority() {
        return new Authority(pem(chain()), pem(key));
    }

    /** Certificates before this one in the bundle came with an earlier CA. */
    private List<X509Certificate> chain() {
        List<X509Certificate> bundle = Pem.certificates(directory.caCertificate());
        return chainIn(bundle.subList(bundle.lastIndexOf(certificate) + 1, bundle.size()));
    }

    private List<X509Certificate> chainIn(List<X509Certificate> bundle) {
        List<X509Certificate> chain = new ArrayList<>(List.of(certificate));
        for (int i = 0; i < chain.size(); i++) {
            for (X509Certificate issuer : bundle) {
                if (!chain.contains(issuer)
                        && !pin(issuer).equals(pin())
                        && Certificates.isSignedBy(chain.get(i), issuer)) {
                    chain.add(issuer);
                }
            }
        }
        return chain;
    }

    /** The SHA-256 of a CA's public key, as in RFC 7469. */
    static String pin(X509Certificate authority) {
        return JoinToken.sha256(authority.getPublicKey().getEncoded());
    }

    /** Of all CAs that the host trusts. */
    public static String[] pins(HostDirectory directory) {
        return Pem.certificates(directory.caCertificate()).stream()
                .map(ClusterCa::pin)
                .toArray(String[]::new);
    }

    public String pin() {
        return pin(certificate);
    }

    /** A message authentication code for the text, which only members can compute or verify. */
    String authenticate(String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.getEncoded(), mac.getAlgorithm()));
            return HexFormat.of().formatHex(mac.doFinal(text.getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new TlsException("this JVM has no HMAC-SHA256", e);
        }
    }

    /** Under the same CA it keeps the key, so that a running client never sees a pair that does not match. */
    public X509Certificate issueClient(CertificateFiles files, Owner owner, String user, Duration validity)
            throws IOException {
        checkClientName(user);
        return issue(files, owner, user, List.of(), Instant.now(), validity);
    }

    /** The certificate of a member whose host is keyless, followed by the CA's, as PEM. */
    public String issueKeyless(long memberId, List<String> names, PublicKey publicKey, Duration validity) {
        Instant now = Instant.now();
        X509Certificate issued = new CertificateSigner(certificate, key)
                .signKeyless(memberId, MEMBER_NAME, names, publicKey, now.minus(BACKDATING), now.plus(validity));
        return pem(issued) + pem(certificate);
    }

    public boolean hasSigned(X509Certificate leaf) {
        return Certificates.isSignedBy(leaf, certificate);
    }

    /** Writes a PKCS #12 file with a new key, which browsers can import. */
    public X509Certificate issueBrowser(Path file, Owner owner, String user, Duration validity, char[] password)
            throws IOException {
        checkClientName(user);
        KeyPair keys = CertificateSigner.newKeys();
        Instant now = Instant.now();
        X509Certificate issued = new CertificateSigner(certificate, key)
                .sign(
                        CertificateSigner.Use.BROWSER,
                        user,
                        List.of(),
                        keys.getPublic(),
                        now.minus(BACKDATING),
                        now.plus(validity));
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            // Browsers want different names for the certificates of different users and clusters.
            String alias = user + " at " + Certificates.commonName(certificate);
            store.setKeyEntry(alias, keys.getPrivate(), password, new X509Certificate[] {issued});
            store.store(content, password);
        } catch (GeneralSecurityException e) {
            throw new TlsException("cannot encode " + file + ": " + e.getMessage(), e);
        }
        owner.write(file, content.toByteArray(), Owner.PRIVATE);
        return issued;
    }

    private static void checkClientName(String user) {
        if (user.equals(MEMBER_NAME)) {
            throw new ConfigException("the name " + MEMBER_NAME + " is reserved for members");
        }
    }

    /**
     * Renews the host's two certificates where necessary.
     *
     * @param dropsOtherNames whether the member's certificate loses the names that are not among these
     */
    public List<Path> renew(List<String> names, boolean dropsOtherNames, Instant now, Duration validity)
            throws IOException {
        List<Path> renewed = new ArrayList<>();
        Path file = directory.member().certFile();
        Set<String> present = namesIn(file);
        Set<String> wanted = new LinkedHashSet<>(dropsOtherNames ? Set.of() : present);
        names.forEach(name -> wanted.add(canonical(name)));
        if (!wanted.equals(present)
                || isDue(usable(directory.member()), now, validity)
                || !Pem.certificates(file).contains(certificate)) {
            issue(directory.member(), directory.owner(), MEMBER_NAME, List.copyOf(wanted), now, validity);
            renewed.add(file);
        }
        if (isDue(usable(directory.admin()), now, validity)) {
            issue(directory.admin(), directory.owner(), ROOT, List.of(), now, validity);
            renewed.add(directory.admin().certFile());
        }
        return renewed;
    }

    /** None if the certificate is missing or damaged. */
    public static Set<String> namesIn(Path file) {
        try {
            return Certificates.hosts(Pem.certificates(file).get(0)).stream()
                    .map(ClusterCa::canonical)
                    .collect(Collectors.toCollection(LinkedHashSet::new));
        } catch (TlsException e) {
            return new LinkedHashSet<>(); // the caller issues a new one
        }
    }

    public static String canonical(String name) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(name);
        return address == null
                ? name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "")
                : NetUtil.toAddressString(address);
    }

    private boolean isDue(X509Certificate leaf, Instant now, Duration validity) {
        return leaf == null
                || !Certificates.isSignedBy(leaf, certificate)
                || !leaf.getIssuerX500Principal().equals(certificate.getSubjectX500Principal())
                || Certificates.keylessMemberId(leaf) != 0
                || isOld(leaf, now, validity);
    }

    /** Whether half of a certificate's lifetime is over, or it has not begun. */
    static boolean isOld(X509Certificate leaf, Instant now, Duration validity) {
        return leaf.getNotBefore().toInstant().isAfter(now)
                || leaf.getNotAfter().toInstant().isBefore(now.plus(validity.dividedBy(2)));
    }

    private X509Certificate issue(
            CertificateFiles files, Owner owner, String name, List<String> hosts, Instant now, Duration validity)
            throws IOException {
        X509Certificate previous = usable(files);
        PublicKey publicKey;
        // A new CA gets new keys, because it is replaced after a theft. Certificates are public, so the thief could use
        // a new certificate for a stolen key.
        if (previous == null || !Certificates.isSignedBy(previous, certificate)) {
            KeyPair keys = CertificateSigner.newKeys();
            owner.write(files.keyFile(), pem(keys.getPrivate()), Owner.PRIVATE);
            publicKey = keys.getPublic();
        } else {
            publicKey = previous.getPublicKey();
        }
        boolean isMember = name.equals(MEMBER_NAME);
        CertificateSigner.Use use = isMember ? CertificateSigner.Use.SERVER_AND_CLIENT : CertificateSigner.Use.CLIENT;
        X509Certificate issued = new CertificateSigner(certificate, key)
                .sign(use, name, hosts, publicKey, now.minus(BACKDATING), now.plus(validity));
        // A joining host knows only the CA's hash, so a member presents the CA too.
        owner.write(files.certFile(), pem(issued) + (isMember ? pem(certificate) : ""), Owner.PUBLIC);
        return issued;
    }

    /** Null if a file is missing or damaged, or a crash came between writing the two. */
    public static X509Certificate usable(CertificateFiles files) {
        try {
            X509Certificate leaf =
                    FileAccess.read(files.certFile(), Pem::certificates).get(0);
            return isPair(FileAccess.read(files.keyFile(), Pem::privateKey), leaf) ? leaf : null;
        } catch (TlsException e) {
            return null; // the caller issues a new pair
        }
    }

    private static boolean isPair(PrivateKey key, X509Certificate certificate) {
        try {
            return Certificates.isKeyPair(key, certificate.getPublicKey());
        } catch (GeneralSecurityException e) {
            throw new TlsException("cannot use " + Certificates.describe(certificate) + ": " + e.getMessage(), e);
        }
    }

    public static String pem(List<X509Certificate> certificates) {
        return certificates.stream().map(ClusterCa::pem).collect(Collectors.joining());
    }

    public static String pem(PrivateKey key) {
        return Pem.text("PRIVATE KEY", key.getEncoded());
    }

    private static String pem(X509Certificate certificate) {
        try {
            return Pem.text("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new TlsException("cannot encode " + Certificates.describe(certificate), e);
        }
    }
}
