package io.stele.systemtests.commands;

import static io.stele.systemtests.commands.Commands.STELE;
import static io.stele.systemtests.commands.Commands.assertPrints;
import static io.stele.systemtests.commands.Commands.awaitOutput;
import static io.stele.systemtests.commands.Commands.ctl;
import static io.stele.systemtests.commands.Commands.damage;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stele.perf.process.ProcessCluster;
import io.stele.perf.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A member repairs damage in its page file, and an operator replaces members at their old addresses. On a busy host the
 * leader can change at any time, which may fail a write. So the tests repeat their writes, which are idempotent.
 */
@Tag("slow")
@Tag("long")
final class MemberRepairTest {
    private static final String BALANCE = "balance=1000";
    private static final String RAISED = "balance=9000";
    private static final String THREE_VOTERS = "(?:^.*, started, .*, false\n){3}";

    @TempDir
    private Path work;

    private final List<ServerProcess> processes = new ArrayList<>();
    private ProcessCluster cluster;

    @AfterEach
    void killAll() {
        CloseHelper.closeAll(processes);
        CloseHelper.close(cluster);
    }

    @Test
    void shouldStopASoleVoterThatReadsDamage() throws Exception {
        start(1);
        readDamagedValue();
        assertEquals(70, processes.get(0).awaitExit());
        // The text depends on whether the read or the scrub comes first.
        assertPrints("stopping: .*(failed its checksum|does not match the checksum)", log());
    }

    @Test
    void shouldRepairDamageThatAReadOrTheScrubFinds() throws Exception {
        start(3);
        readDamagedValue();
        awaitOutput("repaired from a snapshot", this::log);
        assertPrints(BALANCE, at(0, "get", "account"));
        damage(cluster.dataDirectory(0).resolve("pages"), BALANCE, RAISED);
        awaitOutput("(?s)repaired from a snapshot.*repaired from a snapshot", this::log);
        assertPrints(BALANCE, at(0, "get", "account"));
    }

    @Test
    void shouldReplaceADeadMemberAFollowerAndTheLeader() throws Exception {
        start(3);
        awaitOutput("feature level is now", this::log);
        int leader = leader();
        int dead = (leader + 2) % 3;
        processes.get(dead).pause(true);
        int asked = leader;
        awaitOutput("unhealthy cluster", () -> at(asked, "member", "replace", cluster.name((asked + 1) % 3)));
        awaitOutput(THREE_VOTERS, () -> at(asked, "member", "list"));
        processes.get(dead).kill();
        replace(dead, (leader + 1) % 3, leader);

        leader = leader();
        replace((leader + 1) % 3, (leader + 1) % 3, leader);

        leader = leader();
        replace(leader, leader, (leader + 2) % 3);
    }

    /** The bystander is asked too, and must print the same command for the new member. */
    private void replace(int member, int asked, int bystander) throws Exception {
        String command = replacementCommand(member, asked);
        assertEquals(command, replacementCommand(member, bystander));
        processes.get(member).awaitExit();
        String written = "without " + processes.get(member).pid();
        awaitOutput("^OK", () -> at(bystander, "put", "meanwhile", written));

        List<String> flags = Stream.of(command.split(" ", -1))
                .map(flag -> flag.replace("--data-dir=", "--data-dir=" + work + "/"))
                .toList();
        processes.set(member, new ServerProcess(STELE, flags, Files.createTempFile(work, "replacement", ".log")));
        awaitOutput(THREE_VOTERS, () -> at(bystander, "member", "list"));
        processes.get(member).awaitReadyNs();
        assertPrints(written, at(member, "get", "meanwhile"));
    }

    private String replacementCommand(int member, int asked) throws Exception {
        return awaitOutput("^ *stele (--.*)$", () -> at(asked, "member", "replace", cluster.name(member)))
                .group(1);
    }

    private int leader() throws Exception {
        String id = awaitOutput("\"Leader\" : ([1-9]\\d*)", () -> at(0, "endpoint", "status", "-w", "fields"))
                .group(1);
        String row = Long.toHexString(Long.parseUnsignedLong(id)) + ", started, .*, http://(\\S+), false$";
        return cluster.endpoints()
                .indexOf(awaitOutput(row, () -> at(0, "member", "list")).group(1));
    }

    private void readDamagedValue() throws Exception {
        awaitOutput("^OK", () -> at(0, "put", "account", BALANCE));
        assertPrints(BALANCE, at(0, "get", "account"));
        damage(cluster.dataDirectory(0).resolve("pages"), BALANCE, RAISED);
        String answer = at(0, "get", "account", "--dial-timeout=3s", "--command-timeout=3s");
        assertFalse(answer.contains(RAISED), "the damaged value was served");
    }

    private void start(int count) throws Exception {
        cluster = ProcessCluster.start(work, count, List.of("--wal-segment-bytes=8388608"));
        processes.addAll(cluster.nodes());
    }

    private String at(int member, String... words) throws Exception {
        return ctl(cluster.endpoint(member), words);
    }

    private String log() throws IOException {
        return Files.readString(cluster.log(0), ISO_8859_1);
    }
}
