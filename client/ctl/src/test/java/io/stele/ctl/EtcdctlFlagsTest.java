package io.stele.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.ctl.command.CliContext;
import io.stele.ctl.command.CommandLine;
import io.stele.ctl.command.CommandRunner;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Words;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EtcdctlFlagsTest {
    private static CommandLine parse(String line) {
        return CommandLine.parse(CommandTable.ROOT, Words.split(line));
    }

    /** Every flag of etcdctl 3.7.1 except those of {@code check}, with its default. The global ones go with version. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            version                | endpoints=127.0.0.1:2379 debug=false write-out=simple hex=false help=false
            version                | dial-timeout=2s command-timeout=5s keepalive-time=2s keepalive-timeout=6s
            version                | max-request-bytes=0 max-recv-bytes=0 auth-jwt-token= user= password=
            version                | insecure-transport=true insecure-skip-tls-verify=false cert= key= cacert=
            version                | insecure-discovery=true discovery-srv= discovery-srv-name=
            compaction             | physical=false
            defrag                 | cluster=false
            del                    | prefix=false prev-kv=false from-key=false range=false
            elect                  | listen=false
            endpoint hashkv        | cluster=false rev=0
            endpoint health        | cluster=false
            endpoint status        | cluster=false
            get                    | consistency=l order= sort-by= limit=0 prefix=false from-key=false rev=0
            get                    | keys-only=false count-only=false print-value-only=false stream=false
            get                    | min-create-rev=0 max-create-rev=0 min-mod-rev=0 max-mod-rev=0
            lease keep-alive       | once=false
            lease timetolive       | keys=false
            lock                   | ttl=10
            make-mirror            | prefix= rev=0 max-txn-ops=128 dest-prefix= no-dest-prefix=false dest-cert=
            make-mirror            | dest-key= dest-cacert= dest-insecure-transport=true dest-user= dest-password=
            member add             | peer-urls= learner=false
            member list            | consistency=l
            member update          | peer-urls=
            put                    | lease=0 prev-kv=false ignore-value=false ignore-lease=false
            role grant-permission  | prefix=false from-key=false
            role revoke-permission | prefix=false from-key=false
            txn                    | interactive=false
            user add               | interactive=true new-user-password= no-password=false
            user get               | detail=false
            user passwd            | interactive=true
            watch                  | interactive=false prefix=false rev=0 prev-kv=false progress-notify=false
            """)
    void shouldHaveEtcdctlsFlagsAndDefaults(String command, String flags) {
        Console console = new Console(
                InputStream.nullInputStream(), OutputStream.nullOutputStream(), OutputStream.nullOutputStream());
        try (CommandRunner runner = new CommandRunner(new CliContext(Map.of(), console, null, ns -> {}), Map.of())) {
            for (String flag : flags.split(" ", -1)) {
                String[] parts = flag.split("=", 2);
                assertEquals(parts[1], parse(command + " --" + flag).given(parts[0]), flag);
                assertEquals(parts[1], new Invocation(runner, parse(command)).text(parts[0]), flag);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--max-request-bytes 10485760 get k, max-request-bytes, 10485760",
        "-d db.example get k, discovery-srv, db.example",
        "--limit 1 get k, limit, 1",
        "--prefix get k, prefix, true",
        "endpoint --cluster health, cluster, true",
        "endpoint --rev 5 hashkv, rev, 5"
    })
    void shouldTakeAFlagBeforeItsCommand(String line, String flag, String value) {
        assertEquals(value, parse(line).given(flag));
    }

    @Test
    void shouldNameAnUnknownFlagAndNotItsValue() {
        String message =
                assertThrows(CliException.class, () -> parse("--bad 5 get k")).getMessage();
        assertTrue(message.startsWith("unknown flag: --bad\n"), message);
    }
}
