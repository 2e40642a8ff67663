package io.stele.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.transport.codec.LabelFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Arguments and output. {@code system-tests/scripts/labels} runs the same commands against a server. */
final class IndexCommandsTest implements Indexes {
    private static final Reply.Header HEADER = new Reply.Header(1, 2, 3, 4);

    private final FakeStore store = new FakeStore();
    private final List<String> calls = new ArrayList<>();

    private static Reply.Indexes reply(boolean ready) {
        Reply.IndexProgress progress = new Reply.IndexProgress(ready, 10, ready ? 10 : 4, 1, ready ? 3 : 0);
        return new Reply.Indexes(HEADER, List.of(new Reply.Index("svc", "svc/\n", "json", "/labels", progress)));
    }

    @Override
    public Reply.Indexes create(String name, String prefix, LabelFormat format, String labels) {
        calls.add(String.join("|", "create", name, prefix, format.name(), labels));
        return reply(false);
    }

    @Override
    public Reply.Indexes awaitReady(String name) {
        calls.add("await " + name);
        return reply(true);
    }

    @Override
    public Reply.Indexes list() {
        return reply(false);
    }

    @Override
    public Reply.Indexes drop(String name) {
        calls.add("drop " + name);
        return reply(true);
    }

    private String run(int exitCode, String command, String input) {
        store.indexes = this;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console = new Console(new ByteArrayInputStream(Octets.bytes(input)), out, out);
        CliContext context =
                new CliContext(Map.of(), console, (endpoints, security, dial, timeout, isNumbered) -> store, ns -> {});
        assertEquals(exitCode, Cli.run(Words.split(command), context), () -> Octets.of(out.toByteArray()));
        return Octets.of(out.toByteArray());
    }

    private String run(String command) {
        return run(0, command, "");
    }

    @Test
    void shouldCreateAndDrop() {
        assertEquals(
                "Index pods created; \"stelectl index list\" shows its progress\n",
                run("index create pods --prefix /registry/pods/ --format kubernetes"));
        assertEquals("Index svc created\n", run("index create svc --prefix= --format json --labels /labels --wait"));
        assertEquals("Index svc dropped\n", run("index drop svc"));
        assertEquals(
                List.of("create|pods|/registry/pods/|KUBERNETES|", "create|svc||JSON|/labels", "await svc", "drop svc"),
                calls);
    }

    @Test
    void shouldListInEveryFormat() {
        assertEquals("svc, \"svc/\\n\", json, \"/labels\", building, 10, 4, 1\n", run("index list"));
        assertEquals(
                "{'header':{'cluster_id':1,'member_id':2,'revision':3,'raft_term':4},'indexes':[{'name':'svc',"
                        + "'prefix':'c3ZjLwo=','format':'json','labels':'/labels','state':'ready','key_count':10,"
                        + "'indexed_count':10,'unparsable_count':1,'ready_revision':3}]}\n",
                run("index drop svc -w json").replace('"', '\''));
        assertEquals("""
                +------+----------+--------+-----------+----------+------+---------+------------+
                | NAME |  PREFIX  | FORMAT |  LABELS   |  STATE   | KEYS | INDEXED | UNPARSABLE |
                +------+----------+--------+-----------+----------+------+---------+------------+
                |  svc | "svc/\\n" |   json | "/labels" | building |   10 |       4 |          1 |
                +------+----------+--------+-----------+----------+------+---------+------------+
                """, run("index list -w table"));
        assertEquals("""
                "ClusterID" : 1
                "MemberID" : 2
                "Revision" : 3
                "RaftTerm" : 4
                "Name" : "svc"
                "Prefix" : "svc/\\n"
                "Format" : "json"
                "Labels" : "/labels"
                "State" : "building"
                "KeyCount" : 10
                "IndexedCount" : 4
                "UnparsableCount" : 1
                "ReadyRevision" : 0

                """, run("index list -w fields"));
    }

    @Test
    void shouldNameWhatIsWrongBeforeSendingAnything() {
        Map.of(
                        "index create --prefix a --format kubernetes",
                        "index create needs the index name as its only argument",
                        "index create a --format kubernetes",
                        "index create needs --prefix; use --prefix '' for all keys",
                        "index create a --prefix a --format yaml",
                        "--format must be json or kubernetes, not \"yaml\"",
                        "index create a --prefix a --format json",
                        "--format json needs --labels, such as /metadata/labels; use --labels '' for the whole value",
                        "index create a --prefix a --format kubernetes --labels /a",
                        "--labels is only for --format json",
                        "index list a",
                        "index list takes no arguments",
                        "get a --prefix --selector a --order DESCEND",
                        "`--selector` returns keys in ascending order; drop `--sort-by` and `--order`",
                        "get a --prefix --selector a --min-mod-rev 2",
                        "`--selector` cannot be combined with minimum or maximum revisions")
                .forEach((command, error) ->
                        assertEquals("Error: " + error + "\n", run(CliException.BAD_ARGUMENTS, command, "")));
        assertEquals(
                "Error: invalid txn request: get a --selector b; --selector cannot be used in a transaction\n",
                run(CliException.INVALID_INPUT, "txn", "\nget a --selector b\n\n\n"));
        assertEquals(List.of(), calls);
    }

    @Test
    void shouldShowKeysThatEnterAndLeave() {
        Reply.Pair pair = new Reply.Pair("k", "v", 1, 1, 1, 0);
        List<Reply.Event> events = List.of(
                new Reply.Event(false, pair, null, true, false),
                new Reply.Event(false, pair, null, false, false),
                new Reply.Event(false, pair, null, false, true),
                new Reply.Event(true, pair, null, false, true));
        store.watchers = replies -> replies.accept(new Reply.Watched(HEADER, events, 0, true, "dropped"));
        String command = "watch k --prefix --selector a -w ";
        for (String format : List.of("simple", "fields")) {
            assertEquals(
                    List.of("ENTER", "PUT", "LEAVE", "DELETE"),
                    run(CliException.INTERRUPTED, command + format, "")
                            .replace("\"Type\" : ", "")
                            .lines()
                            .filter(line -> line.matches("[A-Z]+"))
                            .toList());
        }
        assertEquals(
                "[{'entered':true,},{},{'left':true,},{'type':1,'left':true,}]",
                run(CliException.INTERRUPTED, command + "json", "")
                        .replaceAll("(?s).*(\\[.*]).*", "$1")
                        .replaceAll("\"kv\":\\{[^}]*}", "")
                        .replace('"', '\''));
    }
}
