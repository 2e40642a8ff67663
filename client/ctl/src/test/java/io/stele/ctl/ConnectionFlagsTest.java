package io.stele.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.ctl.command.CliContext;
import io.stele.ctl.command.CommandLine;
import io.stele.ctl.command.Connection;
import io.stele.ctl.command.Flag;
import io.stele.ctl.command.Security;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import io.stele.ctl.text.Words;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class ConnectionFlagsTest {
    @RegisterExtension
    static final Ctl CTL = new Ctl();

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private List<String> endpoints;
    private Security security;

    private int run(Map<String, String> environment, String line) {
        out.reset();
        Console console = new Console(new ByteArrayInputStream(Octets.bytes("typed\n")), out, out);
        Connection.Connector connector = (given, secured, dial, command, isNumbered) -> {
            endpoints = given;
            security = secured;
            return CTL.connection();
        };
        return Cli.run(Words.split(line), new CliContext(environment, console, connector, ns -> {}));
    }

    private String output(String line) {
        assertEquals(0, run(Map.of(), line));
        return out.toString(UTF_8);
    }

    private List<String> login(Map<String, String> environment, String line) {
        assertEquals(0, run(environment, line));
        return List.of(security.user(), security.password());
    }

    @Test
    void shouldSplitUserAndPasswordLikeEtcdctl() {
        assertEquals(List.of("a", "b:c"), login(Map.of(), "get k --user a:b:c"));
        assertEquals(List.of("a:b", "c"), login(Map.of(), "get k --user a:b --password c"));
        assertEquals(List.of("a", "typed"), login(Map.of(), "endpoint status --endpoints x:1,y:1 --user a"));
    }

    @Test
    void shouldUseEtcdctlVariablesOnlyForTheirCluster() {
        Map<String, String> environment = Map.of(
                "ETCDCTL_ENDPOINTS",
                "x:1",
                "ETCDCTL_USER",
                "a",
                "ETCDCTL_PASSWORD",
                "b",
                "ETCDCTL_CACERT",
                "ca.pem",
                "ETCDCTL_API",
                "3");
        assertEquals(List.of("a", "b"), login(environment, "put k v"));
        assertEquals("OK\n", out.toString(UTF_8));
        assertEquals(List.of("x:1"), endpoints);
        assertTrue(security.isTls("x:1"));
        assertFalse(security.isTls("http://x:1"));
        assertEquals(List.of("c", "d"), login(environment, "get k --user c:d"));
        assertEquals(0, run(environment, "get k --endpoints y:1"));
        assertEquals(Security.NONE, security);
    }

    @Test
    void shouldPrintAsEtcdctlVariablesSayForAnyCluster() {
        Map<String, String> environment = Map.of("ETCDCTL_ENDPOINTS", "x:1", "ETCDCTL_WRITE_OUT", "json");
        for (String command : List.of("put k v", "put k v --endpoints y:1")) {
            out.reset();
            assertEquals(0, run(environment, command));
            assertTrue(out.toString(UTF_8).startsWith("{\"header\""), out.toString(UTF_8));
        }
        out.reset();
        assertEquals(0, run(Map.of("ETCDCTL_WRITE_OUT", "json", "ETCDCTL_HEX", "true"), "get k -w simple"));
        assertEquals("\\x6b\n\\x76\n", out.toString(UTF_8));
    }

    @Test
    void shouldTakeTheEtcdctlVariableOfEveryGlobalFlag() {
        CommandLine line = CommandLine.parse(CommandTable.ROOT, List.of("version"));
        for (Flag flag : CommandTable.ROOT.flags()) {
            String name = "ETCDCTL_" + flag.name().toUpperCase(Locale.ROOT).replace('-', '_');
            String value = flag.kind() == Flag.Kind.DURATION ? "1s" : "1";
            assertEquals(
                    flag.name().equals(CommandLine.HELP) ? Map.of() : Map.of(flag.name(), value),
                    Environment.values(Map.of(name, value, "STELECTL_CONTEXT", "none"), line, Console.standard()));
        }
    }

    @Test
    void shouldTakeTheRangeOfAWatchFromEtcdctlVariables() {
        assertEquals(CliException.BAD_ARGUMENTS, run(Map.of("ETCDCTL_WATCH_RANGE_END", "z"), "watch"));
        assertTrue(
                out.toString(UTF_8).contains("ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=\"z\""),
                out.toString(UTF_8));
    }

    @Test
    void shouldLetEndpointsOverrideADomainInTheEnvironment() {
        assertEquals(0, run(Map.of("ETCDCTL_DISCOVERY_SRV", "a:b", "ETCDCTL_USER", "a:b"), "get k --endpoints y:1"));
        assertEquals(List.of("y:1"), endpoints);
        assertEquals(Security.NONE, security);
        assertEquals(0, run(Map.of("STELECTL_DISCOVERY_SRV", "a:b"), "get k --endpoints z:1"));
        assertEquals(List.of("z:1"), endpoints);
    }

    @Test
    void shouldNotFallBackToTheEndpointsIfDiscoveryFails() {
        assertEquals(CliException.ERROR, run(Map.of("ETCDCTL_DISCOVERY_SRV", "a:b"), "put k v"));
        assertTrue(out.toString(UTF_8).contains("'_etcd-client._tcp.a:b' is not a DNS name"), out.toString(UTF_8));
    }

    @Test
    void shouldReportTheDiskAsTheQuotaIfNoneIsSet() {
        assertTrue(output("endpoint status -w json").matches("(?s).*\"dbSizeQuota\":[1-9].*"));
    }

    @Test
    void shouldRejectIncompleteFlags() {
        for (String flags : List.of("--cert c", "--key k", "--cacert=", "--user :p", "--user a --auth-jwt-token t")) {
            assertEquals(CliException.BAD_ARGUMENTS, run(Map.of(), "get k " + flags), flags);
        }
    }

    @Test
    void shouldNotPrintAMisspelledPasswordVariable() {
        run(Map.of("STELECTL_PASSWD", "secret"), "get k");
        assertEquals("Warning: unrecognized environment variable STELECTL_PASSWD\n", out.toString(UTF_8));
    }

    @Test
    @Tag("slow")
    void shouldNotFollowPlaintextUrlsFromATlsEndpoint() {
        assertEquals(1, run(Map.of(), "endpoint status --cluster --endpoints https://x:1"));
        assertTrue(out.toString(UTF_8).contains("only plaintext URLs"), out.toString(UTF_8));
    }

    @Test
    void shouldAppendFeatureLevelsOnRequest() {
        assertTrue(output("endpoint status").endsWith(", false\n"));
        assertTrue(output("endpoint status --feature-level").matches(".*, false, (\\d), \\1\n"));
        assertTrue(output("endpoint status --feature-level -w json").contains("\"clusterFeatureLevel\":"));
        assertTrue(output("endpoint status --feature-level -w fields").contains("\"MemberFeatureLevel\" : "));
        assertTrue(output("endpoint status --feature-level -w table").contains("CLUSTER FEATURE LEVEL"));
    }
}
