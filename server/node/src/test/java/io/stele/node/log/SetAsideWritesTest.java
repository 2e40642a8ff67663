package io.stele.node.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.consensus.log.Entry;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.Wal;
import io.stele.storage.wal.WalContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SetAsideWritesTest {
    private final SimDisk disk = new SimDisk();
    private final FileStore files = disk.mount();

    @AutoClose
    private final Wal wal = Wal.open(files, new WalContext().segmentLength(4 * 1024 * 1024));

    private void append(Request request) {
        RequestCodec codec = new RequestCodec();
        int length = codec.encode(request, 1);
        wal.append(wal.lastIndex() + 1, 1, Entry.COMMAND, codec.buffer(), 0, length);
        wal.flush();
    }

    private List<String> names() {
        return files.list().stream()
                .filter(name -> name.startsWith("set-aside"))
                .toList();
    }

    private String firstFile() {
        return new String(disk.durableBytes(SetAsideWrites.PREFIX + 1), StandardCharsets.US_ASCII);
    }

    @Test
    void shouldKeepOnlyTheRecoveredEntriesThatAreDiscarded() {
        append(Request.put("a", "1"));
        append(Request.put("b", ""));
        SetAsideWrites writes = new SetAsideWrites(files, wal);
        append(Request.put("c", "3"));
        writes.keepFrom(2);
        writes.keepFrom(2);
        assertEquals(1, names().size());
        assertEquals(
                "{'index':2,'txn':false,'put':{'key':'Yg==','value':'','lease':'0'}}\n".replace('\'', '"'),
                firstFile());
    }

    @Test
    void shouldKeepTheNewestFiles() {
        append(Request.put("a", "1"));
        for (int i = 0; i < 11; i++) {
            new SetAsideWrites(files, wal).keepFrom(1);
        }
        assertEquals(
                List.of("10", "11", "8", "9"),
                names().stream()
                        .map(name -> name.substring(SetAsideWrites.PREFIX.length()))
                        .toList());
    }

    @Test
    @Tag("slow")
    void shouldKeepTheNewestEntriesThatFit() {
        for (int i = 0; i < 15; i++) {
            append(Request.put("a", "v".repeat(1_000_000)));
        }
        new SetAsideWrites(files, wal).keepFrom(1);
        assertTrue(firstFile().startsWith("{\"index\":4,"));
        assertEquals(12, firstFile().lines().count());
    }

    @Test
    void shouldGoOnWhenTheDiskIsFull() {
        append(Request.put("a", "1"));
        disk.quota(disk.usedBytes());
        new SetAsideWrites(files, wal).keepFrom(1);
        assertEquals(List.of(), names());
    }
}
