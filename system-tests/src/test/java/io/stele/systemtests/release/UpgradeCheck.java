package io.stele.systemtests.release;

import io.stele.client.Bytes;
import io.stele.client.Op;
import io.stele.harness.Program;
import io.stele.perf.process.ProcessCluster;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The rolling upgrade that {@code system-tests/scripts/upgrade-check} runs. It uses only the released API. */
public final class UpgradeCheck {
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    /** A leader keeps 256 MiB of WAL for its followers, plus what the last checkpoint does not cover. */
    private static final int WAL_OVERFLOW_MIB = 340;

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
        ProcessCluster cluster = new ProcessCluster(released.stele(), work, 3, FLAGS);
        for (int i = 0; i < cluster.count(); i++) {
            members.add(new UpgradedMember(cluster, i));
        }
    }

    /** Arguments: a work directory, the release's feature level and version, and each build's home and class paths. */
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
                new Build("released", args[2], Path.of(args[3]), args[4], args[5], args[6]),
                new Build("new", "", Path.of(args[7]), args[8], args[9], args[10]));
        check.start();
        check.upgrade();
        check.finish();
        System.out.println("PASSED: no acknowledged write lost, no watch event missed, no corruption alarm");
    }

    private void start() throws Exception {
        for (UpgradedMember member : members) {
            member.start(released);
        }
        for (UpgradedMember member : members) {
            member.awaitReady();
        }
        String endpoints = members.stream().map(member -> member.endpoint).collect(Collectors.joining(","));
        for (Build build : List.of(released, current)) {
            loads.add(build.load(endpoints).start());
        }
        expect(0, "OK", current.stelectl(endpoints, "put", "by", "new stelectl"));
        verify("three released members");
    }

    private void upgrade() throws Exception {
        UpgradedMember m0 = members.get(0);
        UpgradedMember m1 = members.get(1);
        UpgradedMember m2 = members.get(2);
        restartBehind(m0, current, m2);
        verify("m0 upgraded, with a snapshot from a released leader");
        restart(m1, current);
        elect(m0);
        verify("m1 upgraded, m0 leads");
        if (releasedLevel == 1) {
            expect(1, "m2", current.stelectl(m0.endpoint, "auth", "enable"));
        }
        expect(0, "restored", restoreByRelease(m0, "released-level"));
        check(
                featureLevel(m0) == releasedLevel && featureLevel(m1) == releasedLevel,
                "the feature level rose beside a released member");

        restartBehind(m1, released, m0);
        verify("m1 rolled back, with a snapshot from a new leader");
        m0.kill();
        m0.start(released);
        m0.awaitReady();
        verify("m0 killed and rolled back");

        for (UpgradedMember member : members) {
            restart(member, current);
            verify(member.name + " upgraded");
        }
        int newLevel = reportedLevel(m0, "memberFeatureLevel");
        for (UpgradedMember member : members) {
            await("feature level " + newLevel + " on " + member.name, () -> featureLevel(member) == newLevel);
        }
        expect(0, "new stelectl", released.stelectl(m0.endpoint, "get", "by"));
        verify("feature level " + featureLevel(m0));
        if (newLevel > releasedLevel) {
            checkReleaseRefusesNewData(m0, m2);
        }
    }

    private void checkReleaseRefusesNewData(UpgradedMember m0, UpgradedMember m2) throws Exception {
        boolean isFirstRelease = releasedLevel == 1;
        expect(1, isFirstRelease ? "another version" : "supports at most", restoreByRelease(m0, "new-level"));
        m2.stop();
        Map<Path, Long> before = m2.checksums();
        expect(
                isFirstRelease ? 1 : 5,
                isFirstRelease ? "superblock has version" : "supports at most",
                released.stele().run(m2.flags));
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

    private static void restart(UpgradedMember member, Build build) throws Exception {
        member.stop();
        member.start(build);
        member.awaitReady();
    }

    /** Keeps a member down until the leader has dropped the WAL that it needs, so it must install a snapshot. */
    private void restartBehind(UpgradedMember member, Build build, UpgradedMember leader) throws Exception {
        elect(leader);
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

    /** Both clients make progress, every member takes writes, all hold the same history, and none reports a problem. */
    private void verify(String step) throws Exception {
        List<String> counts = new ArrayList<>();
        for (Process load : loads) {
            load.getOutputStream().write('\n');
            load.getOutputStream().flush();
            String count = load.inputReader(StandardCharsets.UTF_8).readLine();
            check(count != null, "a client failed at: " + step);
            counts.add(count);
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
        System.out.printf(
                Locale.ROOT,
                "ok  %-60s writes: %s released client, %s new client%n",
                step,
                counts.get(0),
                counts.get(1));
    }

    private int featureLevel(UpgradedMember member) throws Exception {
        return reportedLevel(member, "clusterFeatureLevel");
    }

    private int reportedLevel(UpgradedMember member, String field) throws Exception {
        String status =
                expect(0, "", current.stelectl(member.endpoint, "endpoint", "status", "--feature-level", "-w", "json"));
        Matcher level = Pattern.compile(field + "\":(\\d+)").matcher(status);
        check(level.find(), "no feature level in " + status);
        return Integer.parseInt(level.group(1));
    }

    /** Saves a snapshot of the member, and lets the released build restore it. */
    private Program.Result restoreByRelease(UpgradedMember member, String name) throws Exception {
        String file = work.resolve(name + ".snapshot").toString();
        expect(0, "", current.stelectl(member.endpoint, "snapshot", "save", file));
        return released.stele().run(List.of("snapshot", "restore", file, "--data-dir=" + work.resolve(name)));
    }

    private static String expect(int exitCode, String text, Program.Result result) {
        check(
                result.exitCode() == exitCode && result.output().contains(text),
                "expected exit code " + exitCode + " and '" + text + "', got " + result);
        return result.output();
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
