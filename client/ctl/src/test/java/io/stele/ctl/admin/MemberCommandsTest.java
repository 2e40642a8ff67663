package io.stele.ctl.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Header;
import io.stele.client.Member;
import io.stele.client.MemberListResult;
import io.stele.ctl.Ctl;
import io.stele.ctl.command.CommandLine;
import io.stele.ctl.command.CommandRunner;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import io.stele.transport.platform.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class MemberCommandsTest {
    private static final String START = "\nstele --name=m2 --data-dir=m2-a2.data --initial-cluster-state=existing"
            + " --initial-cluster=only=http://127.0.0.1:2380,m2=http://old:2380 --listen-peer-urls=http://old:2380"
            + " --initial-advertise-peer-urls=http://old:2380 --listen-client-urls=https://front:4001"
            + " --advertise-client-urls=https://front:4001\n";

    @RegisterExtension
    static final Ctl CTL = new Ctl();

    private static final Header HEADER = new Header(1, 1, 1, 1);

    private final List<Member> members = new ArrayList<>(
            List.of(new Member(1, "only", List.of("http://127.0.0.1:2380"), List.of("http://127.0.0.1:2379"), false)));
    private final List<Long> replaced = new ArrayList<>();

    /** Runs member replace on {@link #members}, which no real cluster could have. */
    private String run(int exitCode, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console = new Console(InputStream.nullInputStream(), out, out);
        CommandRunner runner = new CommandRunner(CTL.context(Map.of(), console), Map.of());
        Invocation invocation = new Invocation(runner, CommandLine.parse(Ctl.ROOT, List.of(words)));
        int found;
        try {
            found = MemberReplaceCommand.run(invocation, invocation.format(), list(0), this::replace);
            console.flush();
        } catch (CliException e) {
            found = CommandRunner.report(console, e);
        }
        assertEquals(exitCode, found);
        return Octets.of(out.toByteArray());
    }

    private CompletableFuture<MemberListResult> replace(long id, List<String> peerUrls, List<String> clientUrls) {
        replaced.add(id);
        members.removeIf(member -> member.id() == id);
        members.add(new Member(id + 0xa0, "", peerUrls, clientUrls, true));
        return CompletableFuture.completedFuture(list(id + 0xa0));
    }

    private MemberListResult list(long changedId) {
        return new MemberListResult(HEADER, List.copyOf(members), changedId);
    }

    private void add(long id, String name, String... clientUrls) {
        members.add(new Member(id, name, List.of("http://old:2380"), List.of(clientUrls), false));
    }

    @Test
    void shouldFindTheMembersToPromoteOrDemoteByIdOrName() {
        add(2, "db1");
        add(3, "1");
        assertEquals(List.of(2L, 1L, 3L), MemberCommands.ids(List.of("db1", "only", "3", "2"), members));
        assertEquals(List.of(0x7bL), MemberCommands.ids(List.of("7b"), members));
        for (List<String> wrong : List.of(List.of("1"), List.of("m9"), List.of("only", "db2"), List.of(""))) {
            assertThrows(CliException.class, () -> MemberCommands.ids(wrong, members), wrong.toString());
        }
    }

    @Test
    void shouldPrintTheSameCommandWhenRunAgain() {
        add(2, "m2", "https://front:4001");
        String first = run(0, "member", "replace", "m2");
        assertTrue(first.startsWith("Member 2 replaced by learner a2") && first.endsWith(START), first);
        String second = run(0, "member", "replace", "m2");
        assertTrue(second.contains("nothing was changed") && second.endsWith(START), second);
        assertEquals(List.of(2L), replaced);
    }

    @Test
    void shouldMoveTheClientUrlsToTheNewHost() {
        add(2, "m2", "https://front:4001");
        add(3, "m3");
        add(4, "m4", "https://front:4001");
        String moved = run(0, "member", "replace", "m2", "--peer-urls", "http://[fd00::1]:2380");
        assertTrue(moved.endsWith(" --advertise-client-urls='https://[fd00::1]:4001'\n"), moved);
        assertTrue(run(0, "member", "replace", "m3").endsWith(" --advertise-client-urls=http://old:2379\n"));
        assertTrue(
                run(0, "member", "replace", "m4", "--client-urls", "http://c:1").endsWith("-urls=http://c:1\n"));
        assertTrue(run(1, "member", "replace", "m2").contains("choose one with --peer-urls"));
        assertTrue(run(0, "member", "replace", "m2", "--peer-urls", "http://[fd00::1]:2380")
                .contains("Learner a2"));
    }

    @Test
    void shouldQuoteNamesForTheShell() {
        add(2, "it's $(x)");
        assertTrue(run(0, "member", "replace", "it's $(x)").contains(" --name='it'\\''s $(x)' "));
    }

    @Test
    void shouldChangeNothingUnlessOneReplaceableMemberHasTheName() {
        assertTrue(run(1, "member", "replace", "only").contains("the only voter"));
        members.add(new Member(9, "", List.of("http://new:2380"), List.of(), true));
        assertEquals("Error: no member is named \"typo\"; see member list\n", run(1, "member", "replace", "typo"));
        add(2, "twin");
        add(3, "twin");
        assertTrue(run(1, "member", "replace", "twin").contains("2 members are named"));
        assertTrue(CTL.run(128, "member replace ''").contains("the member's name"));
        assertEquals(List.of(), replaced);
    }

    @Test
    @Tag("slow")
    void shouldAutoPromoteOnlyALearner() {
        int[] ports = FreePorts.find(2);
        String own = "http://127.0.0.1:" + ports[0];
        Ctl cluster = new Ctl(
                "--listen-peer-urls=" + own, "--initial-advertise-peer-urls=" + own, "--initial-cluster=m0=" + own);
        String add = "member add m2 --auto-promote --peer-urls=http://127.0.0.1:" + ports[1];
        try {
            assertEquals("Error: --auto-promote needs --learner\n", cluster.run(128, add));
            String added = cluster.run(0, add + " --learner");
            assertTrue(added.matches("(?s)Member [ 0-9a-f]{16} added as learner to cluster [ 0-9a-f]{16}\n.*"), added);
        } finally {
            cluster.discard();
        }
    }

    @Test
    void shouldPrintMemberIdsInTheFormThatCommandsAccept() {
        Header header = CTL.client().get("k").header();
        String id = Long.toHexString(header.memberId());
        String hex = CTL.run(0, "member list -w json --hex").replace('"', '\'');
        assertTrue(
                hex.startsWith(
                        "{'header':{'cluster_id':'" + Long.toHexString(header.clusterId()) + "','member_id':'" + id),
                hex);
        assertTrue(hex.contains("'members':[{'ID':'" + id + "','name'"), hex);
        assertTrue(CTL.run(0, "member list -w json").contains("[{\"ID\":" + Long.toUnsignedString(header.memberId())));
    }
}
