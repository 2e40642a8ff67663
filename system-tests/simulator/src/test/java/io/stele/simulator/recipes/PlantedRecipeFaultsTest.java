package io.stele.simulator.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.KnownSeeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Puts each fault that a release has had back into the client's source. The simulation must find every one. */
@Tag("slow")
final class PlantedRecipeFaultsTest {
    private static final Path SOURCES = Path.of("../../client/src/main/java/io/stele/client");
    private static final Path ETCD_SOURCES = Path.of("../../integrations/client-etcd/src/main/java/io/stele/client");
    private static final int SEEDS_MAX = 1000;

    /** Replaces a text in a file. */
    record Edit(String file, String text, String replacement) {}

    /** Every tenth seed runs, because the last digit selects the workload. */
    record Fault(String name, int firstSeed, List<Edit> edits) {
        Fault(String name, int firstSeed, String file, String text, String replacement) {
            this(name, firstSeed, List.of(new Edit(file, text, replacement)));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @SuppressWarnings("checkstyle:MethodLength") // a table
    static List<Fault> faults() {
        String claim = "recipes/Claim.java";
        String future = "internal/WithdrawingFuture.java";
        Edit sameKey = new Edit("recipes/ClaimRequest.java", ".plus(suffix)", "");
        Edit adoption = new Edit(
                claim,
                "pair.lease() != Objects.requireNonNull(ownLease).leaseId()",
                "(pair.lease() != ownLease.leaseId() && pair.lease() != lease().leaseId())");
        return List.of(
                new Fault("the calls of a session share a mutex", 0, List.of(sameKey, adoption)),
                new Fault("the calls of a session share a write lock", 3, List.of(sameKey, adoption)),
                new Fault("the campaigns of a session lead together", 1, List.of(sameKey, adoption)),
                new Fault(
                        "a timed-out get takes an item later",
                        9,
                        future,
                        "if (call.withdraw() || !isDone()) { throw e;",
                        "if (!isDone()) { throw e;"),
                new Fault(
                        "an interrupted get takes a lock later",
                        0,
                        future,
                        "if (call.withdraw() || !isDone()) { throw interrupt;",
                        "if (!isDone()) { throw interrupt;"),
                new Fault(
                        "a stage that was given up takes a permit later",
                        4,
                        future,
                        "new WithdrawingFuture<>(call)",
                        "new CompletableFuture<>()"),
                new Fault(
                        "a holder does not notice that its key was deleted",
                        0,
                        claim,
                        "watchKey(modRevision + 1);",
                        ""),
                new Fault(
                        "release() returns true for a key that had gone",
                        0,
                        "recipes/DistributedLock.java",
                        "return wasValid && resultOf(released);",
                        "return wasValid;"),
                new Fault(
                        "a downgrade waits for its own write lock",
                        3,
                        "recipes/ReadWriteLock.java",
                        "Mutex.Held extended = write.extend();",
                        "Mutex.Held extended = write.extend(); if (extended != null) {"
                                + " return writers.acquire(attempt, claim(attempt, readPrefix))"
                                + ".thenApply(Mutex.Held::of); }"),
                new Fault(
                        "a timed-out put arrives after its withdrawal and leaves a key",
                        0,
                        List.of(
                                adoption,
                                new Edit(
                                        claim,
                                        "create(lease.leaseId())",
                                        "create((lease() == null ? lease : lease()).leaseId())"))),
                new Fault(
                        "a put of unknown outcome is not withdrawn",
                        4,
                        claim,
                        "removal = lease.revocation();",
                        "removal = Cleanup.done(client, null);"),
                new Fault(
                        "a failed release is not repeated",
                        0,
                        claim,
                        "this::delete, this::mayRetry",
                        "this::delete, failure -> false"),
                new Fault(
                        "a late release deletes the next acquisition's key",
                        0,
                        List.of(sameKey, new Edit(claim, "new ArrayList<>(List.of(isOwned()))", "new ArrayList<>()"))),
                new Fault(
                        "a timed-out proclamation overwrites a later one",
                        1,
                        claim,
                        ", Compare.modRevision(key, CompareResult.EQUAL, modRevision)",
                        ""),
                new Fault(
                        "a late release lowers a barrier that was raised again",
                        7,
                        "recipes/Cleanup.java",
                        "Compare.createRevision(key, CompareResult.EQUAL, revision)",
                        ""),
                new Fault(
                        "a timed-out put overwrites the caller's later put",
                        8,
                        "internal/request/DedupSessions.java",
                        "settings.isExactlyOnce()",
                        "settings.isCluster()"),
                new Fault(
                        "a timed call waits for its request's timeout",
                        0,
                        "recipes/Acquisition.java",
                        "timeoutNs + GRACE_NS), this::giveUp)",
                        "timeoutNs + GRACE_NS), this::stopWaiting)"),
                new Fault(
                        "a closing client leaves its waiters' keys",
                        0,
                        "internal/Releases.java",
                        "isWorthWaiting.getAsBoolean()",
                        "!isClosing"),
                new Fault(
                        "a closing client still acquires",
                        4,
                        "recipes/Failures.java",
                        "if (client.isClosed())",
                        "if (client == null)"),
                new Fault(
                        "a call that gives up uses an attempt",
                        9,
                        "recipes/ReservedItem.java",
                        "Op.put(keys.unseen(item), Bytes.EMPTY)",
                        ""),
                // This one is rare, so its search begins at a seed that has found it.
                new Fault(
                        "a late creation brings back a released key",
                        50728,
                        claim,
                        "wanted == null && isCreationRepeated && request.isOnOwnLease()",
                        "false"),
                new Fault(
                        "a get depends on a follower",
                        6,
                        "internal/connection/ReadRouter.java",
                        "return leader.confirmer().send(get);",
                        "return (connections.open().length == 0 ? leader : connections.open()[0]).send(get);"),
                new Fault(
                        "a transaction commits after its guard is lost",
                        12,
                        "recipes/Stm.java",
                        "compares.addAll(guards);",
                        ""),
                new Fault(
                        "a transaction acknowledges an item that is not reserved",
                        12,
                        "recipes/ReservedItem.java",
                        "stm.require(isStillReserved());",
                        ""),
                new Fault(
                        "a shard has its next owner before the last has left",
                        12,
                        "recipes/LeaderLatch.java",
                        "queue.awaitTurn(attempt, claim)",
                        "CompletableFuture.<Void>completedFuture(null)"),
                new Fault(
                        "a new number of shards gives a key two owners",
                        12,
                        "recipes/Shards.java",
                        "claim.revision() < oldestOther &&",
                        ""),
                new Fault(
                        "a term outlasts an onGranted that throws",
                        2,
                        "recipes/LeaderLatch.java",
                        "granted.end.complete(\"onGranted threw \" + e);",
                        ""),
                new Fault(
                        "a shard returns to the instance that cannot start it",
                        12,
                        "recipes/DeclinedShards.java",
                        "{ decline(shard);",
                        "{"),
                new Fault("an instance keeps too many shards", 12, "recipes/Shards.java", "!isWanted &&", "false &&"),
                new Fault(
                        "a recovery goes unnoticed",
                        12,
                        "internal/request/Timeline.java",
                        "(oneId == otherId || oneId == 0 || otherId == 0)",
                        "true"),
                new Fault("a restore goes unnoticed", 0, "internal/request/Timeline.java", "onRestore.run();", ""));
    }

    /** Each of these removes one safeguard against what etcd and its proxies may do. */
    @SuppressWarnings("checkstyle:MethodLength") // a table
    static List<Fault> etcdFaults() {
        return List.of(
                new Fault(
                        "a creation gets another's response",
                        5,
                        "etcd/WatchStream.java",
                        "creating.remove();",
                        "creating.removeLast();"),
                new Fault("the proxy coalesces watches", 5, "etcd/WatchStream.java", "link.random.getAsLong()", "0"),
                new Fault(
                        "a made-up header is believed",
                        0,
                        "etcd/Watches.java",
                        "header.getClusterId() == 0",
                        "header == null"),
                new Fault(
                        "a lagging member looks like a restore",
                        0,
                        "etcd/LeaseCalls.java",
                        "Math.max(revision, header.getRevision())",
                        "header.getRevision()"),
                new Fault(
                        "an error keeps the proxy's code",
                        0,
                        "etcd/Failure.java",
                        "status.getCode() == Status.Code.UNKNOWN",
                        "text.isEmpty()"),
                new Fault(
                        "a write fails at a GOAWAY",
                        5,
                        "etcd/Failure.java",
                        "UNPROCESSED.matcher(text).lookingAt()",
                        "text.isEmpty()"),
                new Fault(
                        "a guarded write is not repeated",
                        0,
                        "recipes/GuardedWrite.java",
                        ".exceptionallyCompose(guarded::repeat)",
                        ""),
                new Fault(
                        "a repeated transaction takes its own write for a conflict",
                        5,
                        "recipes/GuardedWrite.java",
                        "copy.isRepeated && !result.succeeded()",
                        "result == null"),
                new Fault(
                        "a repeated acknowledgement returns false",
                        9,
                        "recipes/Claim.java",
                        "isRepeated && wasSettled(result)",
                        "false"),
                new Fault(
                        "concurrent puts lose their order",
                        9,
                        "recipes/WorkQueue.java",
                        "Math::max",
                        "(own, other) -> own"),
                new Fault("a reservation ignores another", 9, "recipes/QueueReserver.java", "keys.isFree(wanted)", ""));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void shouldFindTheFault(Fault fault, @TempDir Path directory) throws Exception {
        find(fault, "STELE", directory);
    }

    @ParameterizedTest
    @MethodSource("etcdFaults")
    void shouldFindTheFaultOnEtcd(Fault fault, @TempDir Path directory) throws Exception {
        find(fault, "ETCD", directory);
    }

    private static void find(Fault fault, String contract, Path directory) throws Exception {
        for (Edit edit : fault.edits) {
            compile(edit, directory);
        }
        LongUnaryOperator simulation = (LongUnaryOperator) new FaultyClient(directory)
                .loadClass(RecipeSimulation.class.getName())
                .getConstructor(String.class)
                .newInstance(contract);
        LongStream seeds =
                LongStream.iterate(fault.firstSeed, seed -> seed + 10).limit(SEEDS_MAX);
        boolean isFound = KnownSeeds.anyMatch(contract + " " + fault.name, seeds, seed -> {
            try {
                var unused = simulation.applyAsLong(seed);
                return false;
            } catch (AssertionError found) {
                var unusedHash = new RecipeSimulation(contract).applyAsLong(seed); // the fault is the cause
                System.err.append(fault.name + ": seed " + seed + ": " + found.getMessage() + "\n");
                return true;
            }
        });
        assertTrue(isFound, "no seed found it");
    }

    /** The text may be wrapped in any way. */
    private static void compile(Edit edit, Path directory) throws IOException {
        Path original = (edit.file.startsWith("etcd/") ? ETCD_SOURCES : SOURCES).resolve(edit.file);
        Path changed = directory.resolve(original.getFileName());
        String source = Files.readString(Files.exists(changed) ? changed : original);
        var text = Pattern.compile(Pattern.quote(edit.text).replace(" ", "\\E\\s*\\Q"))
                .matcher(source);
        assertTrue(text.find(), edit.file + " no longer contains " + edit.text);
        Files.writeString(changed, relocated(text.replaceAll(edit.replacement)));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        String[] arguments = {
            "-proc:none", "-d", directory.toString(), "-cp", System.getProperty("java.class.path"), changed.toString()
        };
        assertEquals(
                0, ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments), errors.toString(UTF_8));
    }

    /** The client's jar has its own copy of the transport's dialer. A build that stops before packaging has none. */
    private static String relocated(String source) {
        boolean isShaded =
                PlantedRecipeFaultsTest.class.getResource("/io/stele/client/shaded/dial/ServerIdentity.class") != null;
        return isShaded ? source.replace("io.stele.transport.dial.", "io.stele.client.shaded.dial.") : source;
    }

    /** Loads the client and the simulation anew, and prefers the classes in a directory. */
    private static final class FaultyClient extends ClassLoader {
        private final Path directory;

        FaultyClient(Path directory) {
            super(PlantedRecipeFaultsTest.class.getClassLoader());
            this.directory = directory;
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.stele.client.") && !name.startsWith("io.stele.simulator.recipes.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            String file = name.replace('.', '/') + ".class";
            Path changed = directory.resolve(file);
            try (InputStream in = Files.exists(changed) ? Files.newInputStream(changed) : getResourceAsStream(file)) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
