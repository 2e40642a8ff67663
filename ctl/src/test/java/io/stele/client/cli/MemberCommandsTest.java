package io.stele.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MemberCommandsTest {
    private static final String START = "\nstele --name=m2 --data-dir=m2-a2.data --initial-cluster-state=existing"
            + " --initial-cluster=only=http://127.0.0.1:2380,m2=http://old:2380 --listen-peer-urls=http://old:2380"
            + " --initial-advertise-peer-urls=http://old:2380 --listen-client-urls=https://front:4001"
            + " --advertise-client-urls=https://front:4001\n";

    private final FakeStore store = new FakeStore();

    private String run(int exitCode, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console = new Console(new ByteArrayInputStream(new byte[0]), out, out);
        CliContext context =
                new CliContext(Map.of(), console, (endpoints, security, dial, command, isNumbered) -> store, ns -> {});
        assertEquals(exitCode, Cli.run(List.of(words), context));
        return Octets.of(out.toByteArray());
    }

    private void add(long id, String name, String... clientUrls) {
        store.memberList.add(new Reply.Member(id, name, List.of("http://old:2380"), List.of(clientUrls), false));
    }

    @Test
    void shouldPrintTheSameCommandWhenRunAgain() {
        add(2, "m2", "https://front:4001");
        String first = run(0, "member", "replace", "m2");
        assertTrue(first.startsWith("Member 2 replaced by learner a2") && first.endsWith(START), first);
        String second = run(0, "member", "replace", "m2");
        assertTrue(second.contains("nothing was changed") && second.endsWith(START), second);
        assertEquals(List.of("replace 2"), store.memberChanges);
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
        store.memberList.add(new Reply.Member(9, "", List.of("http://new:2380"), List.of(), true));
        assertEquals("Error: no member is named \"typo\"; see member list\n", run(1, "member", "replace", "typo"));
        add(2, "twin");
        add(3, "twin");
        assertTrue(run(1, "member", "replace", "twin").contains("2 members are named"));
        assertTrue(run(128, "member", "replace", "").contains("the member's name"));
        assertEquals(List.of(), store.memberChanges);
    }

    @Test
    void shouldAutoPromoteOnlyALearner() {
        assertEquals(
                "Error: --auto-promote needs --learner\n",
                run(128, "member", "add", "m2", "--peer-urls=http://m2:2380", "--auto-promote"));
        assertTrue(run(0, "member", "add", "m2", "--peer-urls=http://m2:2380", "--learner", "--auto-promote")
                .contains("added as learner"));
        assertEquals(List.of("add auto-promoted [http://m2:2380]"), store.memberChanges);
    }
}
