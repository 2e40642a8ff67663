package io.stele.systemtests.release;

import io.stele.client.Bytes;
import io.stele.client.Op;
import io.stele.harness.Program;
import io.stele.protocol.ClusterLayout;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The upgrades that {@code system-tests/scripts/upgrade-check} runs. A release of feature level 7 or higher is upgraded
 * member by member, with TLS and a read replica. An older one is killed under load, and upgraded as a whole.
 */
public final class UpgradeCheck {
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    /** A leader keeps 256 MiB of WAL for its followers, plus what the last checkpoint does not cover. */
    private static final int WAL_OVERFLOW_MIB = 340;

    private static final boolean FORCES_SNAPSHOTS = !"1".equals(System.getenv("NO_SNAPSHOTS"));
    private static final int ROLLING_LEVEL_MIN = 7;
    private static final int VOTER_COUNT = 3;

    private static final List<String> FLAGS = List.of(
            "--heartbeat-interval=100",
            "--election-timeout=1000",
            "--wal-segment-bytes=16777216",
            "--checkpoint-bytes=16777216");

    private final Path work;
    private final int releasedLevel;
    private final Build released;
    private final Build current;
    private final List<UpgradedMember> members = new ArrayList<>();
    private final List<Process> loads = new ArrayList<>();

    private UpgradeCheck(Path work, int releasedLevel, Build released, Build current) {
        this.work = work;
        this.releasedLevel = releasedLevel;
        this.released = released;
        this.current = current;
        String scheme = isRolling() ? "https" : "http";
        int count = isRolling() ? VOTER_COUNT + 1 : VOTER_COUNT;
        ClusterLayout layout = ClusterLayout.of(work, 0, FreePorts.find(2 * count), i -> "127.0.0.1", scheme, scheme);
        for (int i = 0; i < count; i++) {
            members.add(new UpgradedMember(layout, i, flags(layout, i)));
        }
    }

    private boolean isRolling() {
        return releasedLevel >= ROLLING_LEVEL_MIN;
    }

    private List<String> flags(ClusterLayout layout, int index) {
        List<String> flags = new ArrayList<>(FLAGS);
        if (index < VOTER_COUNT) {
            List<String> voters = List.of(layout.initialCluster().split(",")).subList(0, VOTER_COUNT);
            flags.add("--initial-cluster=" + String.join(",", voters));
        } else {
            flags.add("--initial-cluster-state=existing");
        }
        if (isRolling()) {
            for (String prefix : List.of("--", "--peer-")) {
                flags.add(prefix + "cert-file=" + work.resolve("member.crt"));
                flags.add(prefix + "key-file=" + work.resolve("member.key"));
            }
            flags.add("--peer-trusted-ca-file=" + work.resolve("ca.crt"));
        }
        return flags;
    }

    /** Arguments: a directory with the certificates, the release's level, and each build's home and class paths. */
    public static void main(String[] args) throws Exception {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> {
            e.printStackTrace();
            System.exit(1);
        });
        UpgradeCheck check = new UpgradeCheck(
                Path.of(args[0]),
                Integer.parseInt(args[1]),
                new Build("released", Path.of(args[2]), args[3], args[4], args[5]),
                new Build("new", Path.of(args[6]), args[7], args[8], args[9]));
        check.startVoters(check.released);
        if (check.isRolling()) {
            check.upgradeOneByOne();
        } else {
            check.upgradeTogether();
        }
        check.finish();
        System.out.println("PASSED: no acknowledged write lost, no watch event missed, no corruption alarm");
    }

    private void startVoters(Build build, String... flags) throws Exception {
        for (UpgradedMember member : voters()) {
            member.start(build, flags);
        }
        for (UpgradedMember member : voters()) {
            member.awaitReady();
        }
    }

    private List<UpgradedMember> voters() {
        return members.subList(0, VOTER_COUNT);
    }

    private String endpoints() {
        return voters().stream().map(member -> member.endpoint).collect(Collectors.joining(","));
    }

    private String holdLevel() {
        return "--feature-level-max=" + releasedLevel;
    }

    private void upgradeTogether() throws Exception {
        Process load = released.load("load", endpoints()).start();
        tell(load, CheckedLoad.OUTAGE);
        UpgradedMember m2 = members.get(2);
        m2.kill();
        m2.start(current);
        m2.awaitError("stop all members and upgrade them together");
        m2.kill();
        m2.start(released);
        m2.awaitReady();
        tell(load, "");
        System.out.println("ok  a new member refuses the release, and is rolled back");

        members.forEach(UpgradedMember::kill);
        String counts = tell(load, CheckedLoad.HAND_OVER);
        startVoters(current, holdLevel());
        loads.add(current.load("load", endpoints(), counts).start());
        verify("all killed under load, and upgraded");
        checkLevelIsHeld();
        raiseLevel();
    }

    private void upgradeOneByOne() throws Exception {
        UpgradedMember m0 = members.get(0);
        UpgradedMember m1 = members.get(1);
        UpgradedMember m2 = members.get(2);
        UpgradedMember replica = members.get(VOTER_COUNT);
        await("the release's feature level", () -> m0.featureLevel() == releasedLevel);
        String[] addition = {"member", "add", replica.name, "--replica", "--peer-urls=" + replica.peerUrl};
        expect(0, "added", current.stelectl(endpoints(), addition));
        replica.start(released);
        replica.awaitReady();
        for (Build build : List.of(released, current)) {
            loads.add(build.load(build.name(), endpoints()).start());
        }
        expect(0, "OK", current.stelectl(endpoints(), "put", "by", "new stelectl"));
        verify("three released voters and a replica");

        restartBehind(m0, current, m2);
        verify("m0 upgraded, behind a released leader");
        m1.stop();
        m1.emptyDisk();
        m1.start(current);
        m1.awaitReady();
        verify("m1 upgraded on an empty disk");
        elect(m0);
        verify("m0 leads");
        expect(0, "restored", restoreByRelease(m0, "released-level"));
        checkLevelIsHeld();

        restartBehind(m1, released, m0);
        verify("m1 rolled back, behind a new leader");
        m0.kill();
        m0.start(released);
        m0.awaitReady();
        verify("m0 killed and rolled back");

        for (UpgradedMember member : members) {
            restart(member, current, holdLevel());
            verify(member.name + " upgraded, with " + holdLevel());
        }
        checkLevelIsHeld();
        restart(m2, released);
        verify("m2 rolled back among new members");

        raiseLevel();
        expect(0, "new stelectl", released.stelectl(m0.endpoint, "get", "by"));
        if (m0.featureLevel() > releasedLevel) {
            checkReleaseRefusesNewData(m0, m2);
        }
    }

    private void checkLevelIsHeld() throws Exception {
        for (UpgradedMember member : members) {
            check(member.featureLevel() <= releasedLevel, "the feature level rose on " + member.name);
        }
    }

    private void raiseLevel() throws Exception {
        for (UpgradedMember member : members) {
            restart(member, current);
        }
        int newLevel = members.get(0).version().memberFeatureLevel();
        for (UpgradedMember member : members) {
            await("feature level " + newLevel + " on " + member.name, () -> member.featureLevel() == newLevel);
        }
        verify("feature level " + newLevel);
    }

    private void checkReleaseRefusesNewData(UpgradedMember m0, UpgradedMember m2) throws Exception {
        expect(1, "supports at most", restoreByRelease(m0, "new-level"));
        m2.stop();
        Map<Path, Long> before = m2.checksums();
        expect(5, "supports at most", released.stele().run(m2.flags));
        check(before.equals(m2.checksums()), "the release changed a data directory that it refused");
        m2.start(current);
        m2.awaitReady();
        verify("the release refuses m2's directory and leaves it unchanged");
    }

    private void finish() throws Exception {
        for (Process load : loads) {
            load.getOutputStream().close();
            check(load.waitFor(2, TimeUnit.MINUTES) && load.exitValue() == 0, "a client's final check failed");
        }
        for (UpgradedMember member : members) {
            member.stop();
        }
        for (UpgradedMember member : members) {
            expect(0, "", current.stele().run(List.of("check", member.directory.toString())));
        }
    }

    private static void restart(UpgradedMember member, Build build, String... flags) throws Exception {
        member.stop();
        member.start(build, flags);
        member.awaitReady();
    }

    /** Keeps a member down until the leader has dropped the WAL that it needs, so it must install a snapshot. */
    private void restartBehind(UpgradedMember member, Build build, UpgradedMember leader) throws Exception {
        elect(leader);
        if (!FORCES_SNAPSHOTS) {
            restart(member, build);
            return;
        }
        member.stop();
        Object pageFile = member.pageFileIdentity();
        // The branch that is not taken fills the WAL and leaves the state small.
        Op padding = Op.put(Bytes.of("padding"), Bytes.of(new byte[1 << 20]));
        for (int i = 0; i < WAL_OVERFLOW_MIB; i++) {
            leader.client().kv().txn().otherwise(padding).commit().join();
        }
        member.start(build);
        member.awaitReady();
        await(member.name + " to install a snapshot", () -> member.hasReplacedPageFile(pageFile));
        check(leader.isLeader(), "the leader changed, so the snapshot may have come from the wrong build");
    }

    private void elect(UpgradedMember target) throws Exception {
        await(target.name + " to lead", () -> {
            for (UpgradedMember member : members) {
                if (member != target && member.isLeader()) {
                    member.client()
                            .maintenance()
                            .moveLeader(target.status().header().memberId())
                            .join();
                }
            }
            return target.isLeader();
        });
    }

    /** Sends a line to a load, and returns its answer. */
    private static String tell(Process load, String line) throws IOException {
        load.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        load.getOutputStream().flush();
        String answer = load.inputReader(StandardCharsets.UTF_8).readLine();
        check(answer != null, "a client has failed");
        return answer;
    }

    /** The clients make progress, every member takes writes, all hold the same history, and none reports a problem. */
    private void verify(String step) throws Exception {
        List<String> counts = new ArrayList<>();
        for (Process load : loads) {
            counts.add(tell(load, ""));
        }
        long revision = members.get(0).status().header().revision();
        Set<Long> hashes = new HashSet<>();
        for (UpgradedMember member : members) {
            member.client().kv().put("through/" + member.name, step).join();
            check(
                    member.client()
                            .kv()
                            .get("through/" + member.name)
                            .join()
                            .first()
                            .value()
                            .utf8()
                            .equals(step),
                    member.name + " served a stale read");
            hashes.add(member.client().maintenance().hashKv(revision).join().hash());
            List<Object> problems = new ArrayList<>(
                    member.client().maintenance().alarms().join().alarms());
            problems.addAll(member.status().errors());
            problems.addAll(member.loggedErrors());
            check(problems.isEmpty(), member.name + " reports " + problems);
        }
        check(hashes.size() == 1, "the members' histories differ at revision " + revision);
        System.out.printf(Locale.ROOT, "ok  %-60s writes of each client: %s%n", step, counts);
    }

    /** Saves a snapshot of the member, and lets the released build restore it. */
    private Program.Result restoreByRelease(UpgradedMember member, String name) throws Exception {
        String file = work.resolve(name + ".snapshot").toString();
        expect(0, "", current.stelectl(member.endpoint, "snapshot", "save", file));
        return released.stele().run(List.of("snapshot", "restore", file, "--data-dir=" + work.resolve(name)));
    }

    private static void expect(int exitCode, String text, Program.Result result) {
        check(
                result.exitCode() == exitCode && result.output().contains(text),
                "expected exit code " + exitCode + " and '" + text + "', got " + result);
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        long startNs = System.nanoTime();
        while (!condition.call()) {
            check(System.nanoTime() - startNs < TIMEOUT_NS, "timed out waiting for " + what);
            Thread.sleep(50);
        }
    }

    static void check(boolean condition, String problem) {
        if (!condition) {
            throw new AssertionError(problem);
        }
    }
}
