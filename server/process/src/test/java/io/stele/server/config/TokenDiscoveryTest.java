package io.stele.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.transport.discovery.DiscoveryStore;
import io.stele.transport.discovery.DiscoveryStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class TokenDiscoveryTest {
    private static final String SIZE = "/_etcd/registry/t/_config/size";
    private static final String MEMBERS = "/_etcd/registry/t/members/";

    /** In the order of creation. */
    private final Map<String, String> keys = new LinkedHashMap<>();

    /** Runs before and after each call, and may fail it or let another member act. */
    private Runnable interference = () -> {};

    @TempDir
    Path directory;

    /** Every member that finishes has the same list, and is on it. The others find the cluster full. */
    @Test
    void shouldAgreeOnTheMembersWhateverFailsRacesOrRestarts() {
        for (int seed = 0; seed < 300; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int size = random.nextInt(1, 6);
            keys.clear();
            keys.put(SIZE, "" + size);
            List<String> idle = new ArrayList<>();
            for (int i = size + random.nextInt(3); i > 0; i--) {
                idle.add("m" + i);
            }
            Map<String, List<InitialMember>> results = new TreeMap<>();
            interference = () -> {
                if (random.nextInt(12) == 0) {
                    throw new DiscoveryStoreException("lost", false, null);
                }
                if (!idle.isEmpty() && random.nextInt(4) == 0) {
                    step(idle, results, random);
                }
            };
            for (int steps = 0; !idle.isEmpty(); steps++) {
                assertTrue(steps < 10_000, "seed " + seed);
                step(idle, results, random);
            }

            assertEquals(size, results.size(), "seed " + seed);
            assertEquals(1, results.values().stream().distinct().count(), "seed " + seed);
            assertEquals(
                    List.copyOf(results.keySet()),
                    results.values().iterator().next().stream()
                            .map(InitialMember::name)
                            .sorted()
                            .toList(),
                    "seed " + seed);
        }
    }

    /** Each step is that of a restarted process. */
    private void step(List<String> idle, Map<String, List<InitialMember>> results, SplittableRandom random) {
        String name = idle.remove(random.nextInt(idle.size()));
        try {
            List<InitialMember> members = member(name, name).poll();
            if (members == null) {
                idle.add(name);
            } else {
                results.put(name, members);
            }
        } catch (ConfigException e) {
            assertTrue(e.getMessage().contains("cluster is full"), e.getMessage());
        }
    }

    @Test
    void shouldRegisterUnderTheKeyThatEtcdUses() {
        keys.put("/_etcd/registry/etcd-cluster/_config/size", "1");
        InitialMember self = new InitialMember("default", List.of(new ListenUrl("localhost", 2380)));
        assertEquals(List.of(self), new TokenDiscovery("etcd-cluster", self, List.of("a"), url -> new Store()).poll());
        // The well-known ID of an etcd with default flags.
        assertEquals(
                "default=http://localhost:2380", keys.get("/_etcd/registry/etcd-cluster/members/8e9e05c52164694d"));
    }

    @Test
    void shouldNotTakeAPlaceUnderANameThatIsTaken() {
        keys.put(SIZE, "2");
        keys.put(MEMBERS + "junk", "no registration");
        assertNull(member("a", "one").poll());
        assertFails("has the name or a peer URL", () -> member("a", "two").poll());
        assertEquals(2, member("b", "two").poll().size());
    }

    @Test
    void shouldNameTheKeyThatIsWrong() {
        assertFails(SIZE, () -> member("a", "a").poll());
        for (String size : List.of("", "0", "-1", "three", "3\n", "99999999999")) {
            keys.put(SIZE, size);
            assertFails("size key is bad", () -> member("a", "a").poll());
        }
        keys.put(SIZE, "3");
        keys.put(MEMBERS + "1", "b=nonsense");
        assertFails(MEMBERS + "1", () -> member("a", "a").poll());
    }

    @Test
    void shouldTryTheNextEndpointButNotRepeatARefusedLogin() {
        TokenDiscovery discovery = new TokenDiscovery("t", self("a", "a"), List.of("down", "up"), url -> {
            throw new DiscoveryStoreException("no", url.equals("up"), null);
        });
        assertNull(discovery.poll());
        assertFails("refused by up", discovery::poll);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--discovery-endpoints= | both --discovery-token and --discovery-endpoints",
                "--discovery-token= | both --discovery-token and --discovery-endpoints",
                "--initial-cluster=default=http://a:1 | choose one",
                "--discovery-srv=a.test | choose one",
                "--initial-cluster-state=existing | only bootstraps",
                "--listen-peer-urls=http://0.0.0.0:2380 | must name this member's address",
                "--name=a,b | --name must",
                "--discovery-endpoints=a:1,,b:2 | --discovery-endpoints",
                "--discovery-user=alice | name:password",
                "--discovery-password=secret | name:password",
                "--discovery-cert=a.crt | must be given together",
                "--discovery-cacert=absent.crt | no such file",
                "--discovery-dial-timeout=5 | positive duration"
            })
    void shouldRefuseFlagsBeforeItRegisters(String flag, String complaint) {
        assertFails(complaint, () -> parse(flag));
    }

    @Test
    void shouldNotAskTheServiceOnceBootstrapped() throws IOException {
        Files.createFile(directory.resolve("superblock"));
        assertTrue(parse("--name=a").cluster().isListening());
    }

    @Test
    void shouldReadEtcdsSectionOfTheConfigurationFile() throws IOException {
        ConfigFile file = ConfigFile.read(
                Files.writeString(directory.resolve("etcd.yaml"), """
                discovery-config:
                  token: t
                  discovery-key: flat.key
                  client:
                    endpoints: ['a:1', 'b:2']
                    dial-timeout: 3000000000
                    secure: {cacert: ca.crt, insecure-transport: false}
                    auth: {username: alice, password: secret, token: jwt}
                """).toString());
        assertEquals(
                List.of("t", "flat.key", "a:1,b:2", "3000000000ns", "ca.crt", "false", "alice", "secret"),
                List.of("token key endpoints dial-timeout cacert insecure-transport user password".split(" ", -1))
                        .stream()
                        .map(name -> file.value("discovery-" + name))
                        .toList());
        assertEquals(1, file.warnings().size());
    }

    private ServerConfig parse(String flag) {
        ServerOptions options = new ServerOptions();
        new CommandLine(options)
                .setOverwrittenOptionsAllowed(true)
                .parseArgs("--data-dir=" + directory, "--discovery-token=t", "--discovery-endpoints=127.0.0.1:1", flag);
        return options.toConfig();
    }

    private static void assertFails(String text, Executable action) {
        String message = assertThrows(RuntimeException.class, action).getMessage();
        assertTrue(message.contains(text), message);
    }

    private static InitialMember self(String name, String host) {
        return new InitialMember(name, List.of(new ListenUrl(host, 2380)));
    }

    private TokenDiscovery member(String name, String host) {
        return new TokenDiscovery("t", self(name, host), List.of("one", "two"), url -> new Store());
    }

    private final class Store implements DiscoveryStore {
        private <T> T call(Supplier<T> action) {
            interference.run();
            T result = action.get();
            interference.run();
            return result;
        }

        @Override
        public String get(String key) {
            return call(() -> keys.get(key));
        }

        @Override
        public List<Entry> oldest(String prefix, int countMax) {
            return call(() -> keys.entrySet().stream()
                    .filter(entry -> entry.getKey().startsWith(prefix))
                    .limit(countMax)
                    .map(entry -> new Entry(entry.getKey(), entry.getValue()))
                    .toList());
        }

        @Override
        public void put(String key, String value) {
            call(() -> keys.put(key, value));
        }

        @Override
        public void close() {}
    }
}
