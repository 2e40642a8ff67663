package io.stele.node;

import io.stele.machine.record.MachineMetadata;
import io.stele.node.SimCluster.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/**
 * Run against the classes of 0.10.0 by {@code system-tests/record-mid-sweep}, stops a simulated member in the middle of
 * its sweep, for {@link InterruptedSweepTest}.
 */
public final class MidSweepFixture {
    private MidSweepFixture() {}

    /** Writes the member's files to {@code data} in the given directory, and its answers to {@code expected}. */
    public static void main(String[] args) throws IOException {
        Path data = Files.createDirectories(Path.of(args[0], "data"));
        try (SimCluster cluster = new SimCluster(1)) {
            Member member = cluster.leader();
            CompactedHistory.prepare(cluster);
            Random random = new Random(1);
            CompactedHistory.write(member, random, 800);
            long revision = member.machine().revision();
            CompactedHistory.write(member, random, 60);
            member.restart(); // only the versions in checkpointed leaves are listed
            CompactedHistory.compact(cluster.leader(), revision, false);
            MachineMetadata metadata = new MachineMetadata(member.node.store().userMetadata());
            cluster.until("half of the sweep", () -> metadata.sweptMain() > revision / 2);
            member.stop();
            for (String name : member.disk.names()) {
                Files.write(data.resolve(name), member.disk.bytes(name));
            }

            member.start();
            cluster.untilReady(member);
            cluster.until("the end of the sweep", () -> member.machine().hasSwept(revision));
            Files.write(Path.of(args[0], "expected"), CompactedHistory.describe(member));
        }
    }
}
