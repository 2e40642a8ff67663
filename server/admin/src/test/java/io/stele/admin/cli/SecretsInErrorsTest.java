package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.Secrets;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Each kind of secret, in each place where it might be put by mistake, stays out of the output. */
final class SecretsInErrorsTest {
    private static final String MARK = "Hidden7Words";

    private static final List<String> SECRETS = List.of(
            "-----BEGIN PRIVATE KEY-----\nMIIE" + MARK + "\nAAAA\n-----END PRIVATE KEY-----\n",
            "-----BEGIN EC PRIVATE KEY----- MIIE" + MARK,
            "{\"primaryKeyId\":1,\"key\":[{\"keyData\":{\"value\":\"" + MARK + "\"}}]}",
            "eyJhbGciOiJSUzI1NiJ9.eyJ" + MARK + ".c2ln",
            "LS0tLS1CRUdJTi".repeat(10) + MARK + "==",
            "https://root:" + MARK + "@127.0.0.1:1",
            "https://root:two " + MARK + "@127.0.0.1:1",
            "s3://AKIA:a/" + MARK + "+b@bucket/prefix",
            "https://127.0.0.1:1/?X-Amz-Signature=" + MARK,
            "root:" + MARK + "@127.0.0.1:1");

    @TempDir
    private Path root;

    /** Each of these fails before the command opens a file or a socket. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SECRET",
                "--no-such-flag=SECRET",
                "--heartbeat-interval=SECRET",
                "--initial-cluster-state=SECRET",
                "--config-file=SECRET",
                "--auth-token=SECRET",
                "--backup-interval=SECRET",
                "backup key list SECRET",
                "backup key promote ROOT SECRET",
                "backup list --backup-dir=SECRET",
                "backup list --backup-dir=ROOT --backup-key-file=SECRET",
                "snapshot status SECRET"
            })
    void shouldNotQuoteASecretByItsShape(String command) {
        for (String secret : SECRETS) {
            assertHidden(command, secret);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--password=SECRET",
                "--password SECRET",
                "--user root:SECRET",
                "backup list --backup-dir=ROOT --secret-key SECRET",
                "--auth-token=SECRET",
                "--auth-token=jwt,SECRET"
            })
    void shouldNotQuoteAPasswordByItsPlace(String command) {
        assertHidden(command, MARK);
    }

    @Test
    void shouldRedactTheValuesOfVariablesInAnyForm() {
        Secrets secrets = Secrets.of(
                Map.of("AWS_SESSION_TOKEN", "first" + MARK + "\nsecond" + MARK, "ETCDCTL_USER", "root:pass" + MARK),
                List.of());
        assertEquals(
                "[redacted]?[redacted] and [redacted]",
                secrets.redact("first" + MARK + "?second" + MARK + " and pass" + MARK));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "peers http://10.0.0.1:2380,http://10.0.0.2:2380 and user alice@example.com",
                "s3://bucket/team@corp/3f1c9a0d5e7b2c48-20260301T090000Z-0-7be1/log-000000000000",
                "key /registry/users/user:alice@example.com",
                "sha256 0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
            })
    void shouldLeaveOtherTextAlone(String text) {
        assertEquals(
                text,
                Secrets.of(Map.of("ETCD_INITIAL_CLUSTER_TOKEN", "registry"), List.of())
                        .redact(text));
    }

    private void assertHidden(String command, String secret) {
        List<String> words = new ArrayList<>();
        for (String word : command.split(" ", -1)) {
            words.add(word.replace("ROOT", root.toString()).replace("SECRET", secret));
        }
        StringWriter output = new StringWriter();
        CommandLine line =
                Main.commandLine(words).setOut(new PrintWriter(output)).setErr(new PrintWriter(output, true));
        assertTrue(Main.run(line, words.toArray(String[]::new)) != 0);
        assertTrue(output.toString().startsWith("stele: "), output::toString);
        assertFalse(output.toString().contains(MARK), () -> words + " printed " + output);
    }
}
