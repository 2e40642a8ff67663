package io.stele.systemtests.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each run leaves its responses in {@code target}, from where etcd's can be copied to renew the recording. */
class RpcComparisonTest {
    private static final String RECORDING = "etcd-3.7.1.txt";
    private static final String ARROW = " => ";

    @TempDir
    private Path directory;

    @Test
    void shouldHaveARequestForEveryRpc() throws IOException {
        assertEquals(
                RpcClient.METHODS.keySet(),
                RpcSurvey.requests().stream().map(RpcSurvey.Request::method).collect(Collectors.toSet()));
    }

    @Test
    @Tag("slow")
    void shouldRespondAsEtcdDidExceptForTheDocumentedDifferences() throws Exception {
        Map<String, String> expected = read(RECORDING);
        expected.putAll(read("differences.txt"));
        // As from etcd 3.8, each header that names the member also names its leader, while there is one.
        expected.replaceAll((call, outcome) ->
                call.contains("no quorum") ? outcome : outcome.replace("member_id:*", "leader_id:* member_id:*"));

        compare(expected, Program.stele(), "stele.txt");
    }

    @Test
    @Tag("slow")
    void shouldHaveRecordedWhatEtcdResponds() throws Exception {
        assumeTrue(
                Program.isOnPath("etcd")
                        && Program.of("etcd").run("--version").output().contains("Version: 3.7."),
                "etcd 3.7 is not installed");

        compare(read(RECORDING), Program.of("etcd"), RECORDING);
    }

    private void compare(Map<String, String> expected, Program server, String output)
            throws IOException, InterruptedException {
        Map<String, String> found = RpcSurvey.run(server, directory);
        Files.write(
                Path.of("target", output),
                found.entrySet().stream()
                        .map(call -> call.getKey() + ARROW + call.getValue())
                        .toList());
        List<String> differences = Stream.concat(expected.keySet().stream(), found.keySet().stream())
                .distinct()
                .filter(call -> !found.containsKey(call) || !found.get(call).equals(expected.get(call)))
                .map(call -> "\n" + call + "\n  expected " + expected.get(call) + "\n  found    " + found.get(call))
                .toList();
        assertEquals(List.of(), differences);
    }

    private static Map<String, String> read(String file) throws IOException {
        Map<String, String> outcomes = new LinkedHashMap<>();
        for (String line : Files.readAllLines(Path.of("data/rpcs", file))) {
            if (!line.startsWith("#")) {
                outcomes.put(
                        line.substring(0, line.indexOf(ARROW)), line.substring(line.indexOf(ARROW) + ARROW.length()));
            }
        }
        return outcomes;
    }
}
