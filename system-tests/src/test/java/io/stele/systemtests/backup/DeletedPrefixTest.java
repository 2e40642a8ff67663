package io.stele.systemtests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.perf.process.Program;
import io.stele.perf.process.ServerProcess;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedure "Someone deleted a prefix at 14:05" of docs/backup.md, command by command. */
@Tag("slow")
final class DeletedPrefixTest {
    private static final Bytes PREFIX = Bytes.of("/app/");
    private static final int KEY_COUNT = 300;

    private final Program stele = Program.stele();
    private final Program stelectl = Program.java(Program.CTL_MAIN);

    @TempDir
    private Path root;

    @Test
    void shouldPutThePrefixBackAndKeepLaterWrites() throws Exception {
        String backup = "--backup-dir=" + root.resolve("backup");
        try (ServerProcess live = start("live", backup);
                SteleClient client = SteleClient.connect(live.endpoint())) {
            BlockingClient kv = client.blocking();
            for (int i = 0; i < KEY_COUNT; i++) {
                kv.put("/app/" + i, "value " + i);
            }
            long kept = kv.grant(3600).leaseId();
            long ended = kv.grant(3600).leaseId();
            kv.put(PREFIX.plus("kept"), Bytes.of("leased"), PutOptions.DEFAULT.withLease(kept));
            Map<String, String> expected = content(kv);
            kv.put(PREFIX.plus("ended"), Bytes.of("leased"), PutOptions.DEFAULT.withLease(ended));
            String from = "--from-time=" + Instant.now().minusSeconds(60);

            long deletion = kv.delete(PREFIX, DeleteOptions.DEFAULT.withPrefix())
                    .header()
                    .revision();
            kv.revoke(ended);
            for (String key : List.of("/app/7", "/app/new", "/other")) {
                kv.put(key, "written later");
                expected.put(key, "written later lease 0");
            }
            kv.compact(kv.get("/other").header().revision(), true);

            String found;
            do {
                found = succeed(stele, "backup", "deletions", backup, "--prefix=/app/", from, "--work-dir=" + root);
            } while (found.contains("no deletion found"));
            assertTrue(
                    found.matches("(?s).*revision " + deletion + " at \\S+ deleted 302 keys, first /app/0\n"), found);

            String revision = Long.toString(deletion - 1);
            Program.Result compacted =
                    stelectl.run("--endpoints=" + live.endpoint(), "undelete", "/app/", "--rev=" + revision);
            assertTrue(compacted.exitCode() != 0 && compacted.output().contains("compacted"), compacted.output());

            String data = "--data-dir=" + root.resolve("rescue");
            succeed(stele, "backup", "restore", backup, "--to-revision=" + revision, "--bump-revision=0", data);
            try (ServerProcess rescue = start("rescue")) {
                String[] undelete = {
                    "--endpoints=" + rescue.endpoint(), "undelete", "/app/", live.endpoint(), "--rev=" + revision
                };
                String counts = " keys from revision " + revision + "; left ";
                assertTrue(succeed(stelectl, undelete)
                        .contains("put back 300" + counts + "1 that exist; skipped 1 whose lease has ended"));
                assertTrue(succeed(stelectl, undelete).contains("put back 0" + counts + "301 that exist"));
            }
            assertEquals(expected, content(kv));
        }
    }

    private ServerProcess start(String name, String... flags) throws Exception {
        List<String> arguments =
                new ArrayList<>(List.of("--data-dir=" + root.resolve(name), "--listen-client-urls=http://127.0.0.1:0"));
        arguments.addAll(List.of(flags));
        return ServerProcess.start(stele, arguments, root.resolve(name + ".log"));
    }

    private static Map<String, String> content(BlockingClient kv) {
        Map<String, String> content = new TreeMap<>();
        kv.get(Bytes.of("/"), GetOptions.DEFAULT.withPrefix())
                .pairs()
                .forEach(pair -> content.put(pair.key().utf8(), pair.value().utf8() + " lease " + pair.lease()));
        return content;
    }

    private static String succeed(Program program, String... arguments) throws Exception {
        Program.Result result = program.run(arguments);
        assertEquals(0, result.exitCode(), result.output());
        return result.output();
    }
}
