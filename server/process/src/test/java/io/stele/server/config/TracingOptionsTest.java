package io.stele.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stele.protocol.HostAndPort;
import io.stele.settings.TracingConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class TracingOptionsTest {
    private static final String ON = "--enable-distributed-tracing";

    @Test
    void shouldHaveEtcdsDefaults() {
        assertNull(parse(Map.of(), "--distributed-tracing-sampling-rate=-1"));
        assertEquals(new TracingConfig(new HostAndPort("localhost", 4317), "etcd", "", 0), parse(Map.of(), ON));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "experimental-"})
    void shouldReadFlagsVariablesAndFiles(String prefix, @TempDir Path directory) throws IOException {
        Map<String, String> settings = Map.of(
                "enable-distributed-tracing",
                "true",
                "distributed-tracing-address",
                "otel:1",
                "distributed-tracing-service-name",
                "store",
                "distributed-tracing-instance-id",
                "m1",
                "distributed-tracing-sampling-rate",
                "7");
        List<String> flags = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        Map<String, String> variables = new HashMap<>();
        settings.forEach((name, value) -> {
            flags.add("--" + prefix + name + "=" + value);
            lines.add(prefix + name + ": " + value);
            variables.put(FlagDefaults.variable("ETCD_", prefix + name), value);
        });

        TracingConfig expected = new TracingConfig(new HostAndPort("otel", 1), "store", "m1", 7);
        assertEquals(expected, parse(Map.of(), flags.toArray(String[]::new)));
        assertEquals(expected, parse(variables));
        assertEquals(expected, parse(Map.of(), "--config-file=" + Files.write(directory.resolve("etcd.yaml"), lines)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "otel", "http://otel:1", "a b:1", "unix:///run/otel.sock", "otel:70000"})
    void shouldLeaveOtherAddressesToTheExporter(String address) {
        assertEquals(
                new HostAndPort(address, -1),
                parse(Map.of(), ON, "--distributed-tracing-address=" + address).collector());
    }

    private static TracingConfig parse(Map<String, String> environment, String... arguments) {
        ServerOptions options = new ServerOptions();
        CommandLine command = new CommandLine(options);
        EtcdFlags.addTo(command.getCommandSpec());
        command.setDefaultValueProvider(ServerOptions.defaults(environment, arguments));
        assertEquals(
                List.of(), EtcdFlags.ignored(command.parseArgs(EtcdFlags.today(command.getCommandSpec(), arguments))));
        return options.toConfig().tracing();
    }
}
