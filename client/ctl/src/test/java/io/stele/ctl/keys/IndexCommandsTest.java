package io.stele.ctl.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.Header;
import io.stele.client.IndexDefinition;
import io.stele.client.IndexResult;
import io.stele.client.IndexStatus;
import io.stele.client.KeyValue;
import io.stele.client.WatchEvent;
import io.stele.ctl.Ctl;
import io.stele.ctl.format.ListFormat;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.text.CliException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Arguments and output. {@code system-tests/scripts/labels} runs the same commands against a server. */
final class IndexCommandsTest {
    @RegisterExtension
    static final Ctl CTL = new Ctl();

    private static final Header HEADER = new Header(1, 2, 3, 4);

    private static String print(String format, boolean ready) {
        IndexStatus index = new IndexStatus(
                IndexDefinition.json("svc", "svc/\n", "/labels"), ready, 10, ready ? 10 : 4, 1, ready ? 3 : 0);
        return Ctl.print(format, printer -> printer.indexes(new IndexResult(HEADER, List.of(index))));
    }

    @Test
    void shouldCreateAndDrop() {
        assertTrue(CTL.run(0, "index create pods --prefix /registry/pods/ --format kubernetes")
                .startsWith("Index pods created"));
        assertEquals(
                IndexDefinition.kubernetes("pods", "/registry/pods/"),
                CTL.client().awaitIndexReady("pods").indexes().get(0).definition());
        assertEquals("Index pods dropped\n", CTL.run(0, "index drop pods"));
        assertEquals(
                "Index svc created\n", CTL.run(0, "index create svc --prefix= --format json --labels /labels --wait"));
        assertEquals("svc, \"\", json, \"/labels\", ready, 0, 0, 0\n", CTL.run(0, "index list"));
        assertTrue(CTL.run(0, "index drop svc -w json").contains("\"name\":\"svc\""));
    }

    @Test
    void shouldListInEveryFormat() {
        assertEquals("svc, \"svc/\\n\", json, \"/labels\", building, 10, 4, 1\n", print("simple", false));
        assertEquals(
                "{'header':{'cluster_id':1,'member_id':2,'revision':3,'raft_term':4},'indexes':[{'name':'svc',"
                        + "'prefix':'c3ZjLwo=','format':'json','labels':'/labels','state':'ready','key_count':10,"
                        + "'indexed_count':10,'unparsable_count':1,'ready_revision':3}]}\n",
                print("json", true).replace('"', '\''));
        assertEquals("""
                +------+----------+--------+-----------+----------+------+---------+------------+
                | NAME |  PREFIX  | FORMAT |  LABELS   |  STATE   | KEYS | INDEXED | UNPARSABLE |
                +------+----------+--------+-----------+----------+------+---------+------------+
                |  svc | "svc/\\n" |   json | "/labels" | building |   10 |       4 |          1 |
                +------+----------+--------+-----------+----------+------+---------+------------+
                """, print("table", false));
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

                """, print("fields", false));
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
                        assertEquals("Error: " + error + "\n", CTL.run(CliException.BAD_ARGUMENTS, command, "")));
        assertEquals(
                "Error: invalid txn request: get a --selector b; --selector cannot be used in a transaction\n",
                CTL.run(CliException.INVALID_INPUT, "txn", "\nget a --selector b\n\n\n"));
        assertEquals(List.of(), CTL.client().listIndexes().indexes());
    }

    @Test
    void shouldShowKeysThatEnterAndLeave() {
        KeyValue pair = new KeyValue(Bytes.of("k"), Bytes.of("v"), 1, 1, 1, 0);
        KeyValue gone = new KeyValue(Bytes.of("k"), Bytes.EMPTY, 0, 1, 0, 0);
        List<OutputFormat.Event> events = Stream.of(
                        new WatchEvent(false, pair, null),
                        new WatchEvent(false, pair, pair),
                        new WatchEvent(true, pair, pair),
                        new WatchEvent(true, gone, pair))
                .map(event -> OutputFormat.Event.of(event, true, false))
                .toList();
        Consumer<ListFormat> watched = printer -> ((OutputFormat) printer).watched(HEADER, events, null);
        for (String format : List.of("simple", "fields")) {
            assertEquals(
                    List.of("ENTER", "PUT", "LEAVE", "DELETE"),
                    Ctl.print(format, watched)
                            .replace("\"Type\" : ", "")
                            .lines()
                            .filter(line -> line.matches("[A-Z]+"))
                            .toList());
        }
        assertEquals(
                "[{'entered':true,},{},{'left':true,},{'type':1,'left':true,}]",
                Ctl.print("json", watched)
                        .replaceAll("(?s).*(\\[.*]).*", "$1")
                        .replaceAll("\"kv\":\\{[^}]*}", "")
                        .replace('"', '\''));
    }
}
