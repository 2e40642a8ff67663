package io.stele.server.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.settings.ConfigException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class EtcdFlagsTest {
    @Test
    void shouldAcceptAndReportFlagsThatHaveNoEffect() {
        assertEquals(
                List.of("--enable-pprof", "--pre-vote", "--logger", "--max-wals"),
                ignored("--pre-vote", "--enable-pprof=false", "--name", "n1", "--logger=zap", "--max-wals", "0"));
        assertEquals(List.of(), ignored("--name", "n1"));
    }

    @Test
    void shouldRejectUnknownFlags() {
        assertThrows(CommandLine.UnmatchedArgumentException.class, () -> ignored("--nonsense", "1"));
    }

    @Test
    void shouldRejectFlagsThatWouldSplitTheCluster() {
        assertThrows(ConfigException.class, () -> ignored("--discovery=https://discovery.etcd.io/1"));
    }

    @Test
    void shouldUnderstandArgumentsAsEtcdDoes() {
        CommandSpec command = command().getCommandSpec();
        assertArrayEquals(
                new String[] {"--name=n1", "--quota-backend-bytes=-1", "--watch-progress-notify-interval=5s"},
                EtcdFlags.today(command, new String[] {
                    "-name=n1", "-quota-backend-bytes", "-1", "--experimental-watch-progress-notify-interval=5s"
                }));
        String[] kept = {"--experimental-initial-corrupt-check=true", "--experimental-nonsense", "-h", "check"};
        assertArrayEquals(kept, EtcdFlags.today(command, kept));
        assertEquals(List.of("--experimental-initial-corrupt-check"), ignored(kept[0]));
    }

    @Test
    void shouldReportUnrecognizedVariables() {
        Map<String, String> environment =
                Map.of("ETCD_NAME", "n1", "ETCD_NAEM", "n1", "ETCDCTL_API", "3", "ETCD_PRE_VOTE", "true");
        assertEquals(
                List.of("ETCD_NAEM"),
                EtcdFlags.unrecognized(environment, command().getCommandSpec()));
    }

    private static CommandLine command() {
        CommandLine commandLine = new CommandLine(new ServerOptions());
        EtcdFlags.addTo(commandLine.getCommandSpec());
        return commandLine;
    }

    private static List<String> ignored(String... arguments) {
        return EtcdFlags.ignored(command().parseArgs(arguments));
    }
}
