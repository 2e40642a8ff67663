package io.stele.transport.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.Security;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Over generated chains, Stele accepts no client that the JDK's trust manager refuses, but for the listed cases. */
class PathValidationPropertyTest {
    /** What the JDK refuses and etcd accepts, as in {@code certificates.txt}, which has etcd's verdicts. */
    private static final List<String> ONLY_ETCD_ACCEPTS = List.of(
            "usage=encipher", // a leaf's key usage
            "usage=agree",
            "netscapeServer",
            "subject=", // an empty subject without critical alternative names
            "subject=CN=a.other.test", // a common name outside the name constraints
            "permit=dir:O=other"); // constraints on the subject

    /** With a space, so that the JDK does not take the common names for host names. */
    private static final String NAME = "a chain";

    private static final List<String> CA = words("ca=0 ca=1 ca=false ca=absent usage=certSign usage=sign purpose=client"
            + " purpose=server purpose=any permit!=dns:ok.test permit=dns:.ok.test exclude=dns:bad.ok.test"
            + " permit=ip:10.0.0.0/8 exclude=ip:10.1.0.0/16 permit=email:a@ok.test permit=dir:O=other"
            + " permit!=dir:O=other requirePolicy=0 requirePolicy!=1 policy=1.2.3 policy=2.5.29.32.0 inhibitAny=0"
            + " map=1.2.3,1.2.4 unsent");
    private static final List<String> LEAF = words("usage=sign usage=encipher usage=agree netscapeServer subject="
            + " subject=CN=a.other.test purpose=client purpose=server purpose=any san=dns:a.ok.test san=dns:other.test"
            + " san=dns:bad.ok.test san=dns:*.ok.test san=ip:10.1.2.3 san=ip:10.2.0.1 san=ip:11.0.0.1"
            + " san=email:a@ok.test san=email:b@ok.test policy=1.2.3 policy=1.2.4 ca shuffled");
    private static final List<String> ANY =
            words("forged from=-5 from=1 unknown unknown! v1 serial=-1 signature=SHA1withECDSA");

    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void shouldAcceptNothingElseThatTheJdkRefuses() throws Exception {
        check(1, 40);
    }

    @Test
    @Tag("slow")
    void shouldAcceptNothingElseThatTheJdkRefusesAmongManyChains() throws Exception {
        check(2, 600);
    }

    @Test
    void shouldListOnlyCasesThatTheJdkRefuses() throws Exception {
        for (String option : ONLY_ETCD_ACCEPTS) {
            String row = option.startsWith("permit")
                    ? ". > " + option + " > ."
                    : ". > permit=dns:ok.test > purpose=client " + option;
            TestChain chain = TestChain.generate(directory, NAME, row);
            assertTrue(steleAccepts(chain), row);
            assertFalse(jdkAccepts(chain), row);
        }
    }

    private void check(long seed, int count) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> wrong = new ArrayList<>();
        int acceptedCount = 0;
        for (int i = 0; i < count; i++) {
            String row = row(random);
            TestChain chain = TestChain.generate(directory, NAME, row);
            if (steleAccepts(chain)) {
                acceptedCount++;
                String rest = words(row).stream()
                        .filter(option -> !ONLY_ETCD_ACCEPTS.contains(option))
                        .collect(Collectors.joining(" "));
                if (!jdkAccepts(chain) && !jdkAccepts(TestChain.generate(directory, NAME, rest))) {
                    wrong.add(row);
                }
            }
        }
        assertEquals("", String.join("\n", wrong), "seed " + seed);
        assertTrue(acceptedCount > count / 5 && acceptedCount < count * 4 / 5, acceptedCount + " were accepted");
    }

    private static String row(SplittableRandom random) {
        int length = random.nextInt(2, 5);
        return IntStream.range(0, length)
                .mapToObj(i -> certificate(random, i < length - 1 ? CA : LEAF))
                .collect(Collectors.joining(" > "));
    }

    /** Each extension at most once. */
    private static String certificate(SplittableRandom random, List<String> options) {
        StringBuilder text = new StringBuilder(".");
        for (int i = random.nextInt(4); i > 0; i--) {
            List<String> from = random.nextInt(12) == 0 ? ANY : options;
            String option = from.get(random.nextInt(from.size()));
            String name = option.split("[!=]", 2)[0];
            if (!text.toString().replace("exclude", "permit").contains(" " + name.replace("exclude", "permit"))) {
                text.append(' ').append(option);
            }
        }
        return text.toString();
    }

    private boolean steleAccepts(TestChain chain) throws Exception {
        TrustedAuthorities trusted =
                new TrustedAuthorities(Files.writeString(directory.resolve("ca.pem"), chain.trustedPem()));
        try {
            trusted.validate(Pem.certificates(chain.files().certFile()).toArray(X509Certificate[]::new), true);
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    private static boolean jdkAccepts(TestChain chain) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
        try {
            trusted.setCertificateEntry("ca", parse(chain.trustedPem())[0]);
            managers.init(trusted);
            ((X509TrustManager) managers.getTrustManagers()[0])
                    .checkClientTrusted(parse(Files.readString(chain.files().certFile())), "EC");
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    private static X509Certificate[] parse(String pem) throws CertificateException {
        return CertificateFactory.getInstance("X.509", Security.getProvider("SUN"))
                .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)))
                .toArray(X509Certificate[]::new);
    }

    private static List<String> words(String text) {
        return List.of(text.split(" ", -1));
    }
}
