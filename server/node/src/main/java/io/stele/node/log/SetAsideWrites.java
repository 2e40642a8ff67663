package io.stele.node.log;

import com.google.gson.JsonObject;
import io.stele.consensus.log.Entry;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.view.BytesView;
import io.stele.protocol.view.KeyRangeView;
import io.stele.protocol.view.PutView;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StoredFile;
import io.stele.storage.wal.EntryView;
import io.stele.storage.wal.Wal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.regex.Pattern;
import org.agrona.concurrent.UnsafeBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the puts and deletes of recovered WAL entries that a leader is about to replace. Raft says that no client had
 * them acknowledged, or that the snapshot holds them. That is false if the other members have lost their disks
 * unnoticed, and this member cannot tell.
 *
 * <p>Entries that the running process has received are left out: it applies those as soon as they are committed.
 */
public final class SetAsideWrites {
    /** A sequence number follows it. Each file has one line of JSON for each put or delete. */
    public static final String PREFIX = "set-aside.writes-";

    private static final int FILES_MAX = 4;
    private static final int FILE_BYTES_MAX = 16 * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(SetAsideWrites.class);
    private static final String UNFINISHED = "set-aside.unfinished";

    private final FileStore files;
    private final Wal wal;

    /** The last entry that the WAL still has from before this process started. */
    private long recoveredIndex;

    SetAsideWrites(FileStore files, Wal wal) {
        this.files = files;
        this.wal = wal;
        recoveredIndex = wal.lastIndex();
    }

    /** Call before the entries from {@code firstIndex} on are discarded. If they are too long, it keeps the newest. */
    void keepFrom(long firstIndex) {
        long lastIndex = Math.min(recoveredIndex, wal.lastIndex());
        recoveredIndex = Math.min(recoveredIndex, firstIndex - 1);
        Deque<byte[]> kept = new ArrayDeque<>();
        int length = 0;
        EntryView entry = new EntryView();
        try {
            for (long index = lastIndex; index >= firstIndex && wal.read(index, entry); index--) {
                byte[] lines = length + entry.length() > FILE_BYTES_MAX ? null : lines(index, entry);
                if (lines == null || length + lines.length > FILE_BYTES_MAX) {
                    LOG.warn("entries {} to {} are too long to be set aside", firstIndex, index);
                    break;
                }
                if (lines.length > 0) {
                    kept.addFirst(lines);
                    length += lines.length;
                }
            }
            if (length > 0) {
                write(kept, length);
            }
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.NO_SPACE && e.kind() != StorageException.Kind.CORRUPT) {
                throw e;
            }
            LOG.warn("cannot set aside entries {} to {}: {}", firstIndex, lastIndex, e.getMessage());
        }
    }

    private void write(Deque<byte[]> kept, int length) {
        if (files.exists(UNFINISHED)) {
            files.delete(UNFINISHED);
        }
        try (StoredFile file = files.create(UNFINISHED, length)) {
            long position = 0;
            for (byte[] lines : kept) {
                file.write(position, new UnsafeBuffer(lines), 0, lines.length);
                position += lines.length;
            }
            file.sync();
        }
        long[] numbers = files.list().stream()
                .filter(name -> name.matches(Pattern.quote(PREFIX) + "[1-9][0-9]{0,17}"))
                .mapToLong(name -> Long.parseLong(name.substring(PREFIX.length())))
                .sorted()
                .toArray();
        String name = PREFIX + (numbers.length == 0 ? 1 : numbers[numbers.length - 1] + 1);
        files.rename(UNFINISHED, name);
        for (int i = 0; i <= numbers.length - FILES_MAX; i++) {
            files.delete(PREFIX + numbers[i]);
        }
        LOG.info(
                "the leader replaces {} writes that this member has not applied; kept them as '{}'", kept.size(), name);
    }

    private static byte[] lines(long index, EntryView entry) {
        if (entry.type() != Entry.COMMAND && entry.type() != PrincipalEntry.TYPE) {
            return new byte[0];
        }
        int length = PrincipalEntry.requestLength(entry.type(), entry.buffer(), entry.offset(), entry.length());
        MessageSequence request = new MessageSequence();
        request.wrap(entry.buffer(), entry.offset(), length);
        StringBuilder out = new StringBuilder();
        for (boolean isInTxn = false; request.next(); isInTxn = true) {
            JsonObject line = new JsonObject();
            line.addProperty("index", index);
            line.addProperty("txn", isInTxn);
            switch (request.templateId()) {
                case PutRequestDecoder.TEMPLATE_ID -> line.add("put", json(new PutView().wrap(request)));
                case DeleteRangeRequestDecoder.TEMPLATE_ID ->
                    line.add("delete", json(new KeyRangeView().wrap(request)));
                default -> {
                    continue;
                }
            }
            out.append(line).append('\n');
        }
        return out.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** As the JSON API takes it. */
    private static JsonObject json(PutView put) {
        JsonObject json = new JsonObject();
        json.addProperty("key", base64(put.key()));
        json.addProperty("value", base64(put.value()));
        json.addProperty("lease", Long.toString(put.lease()));
        if (put.flags().ignoreValue()) {
            json.addProperty("ignore_value", true);
        }
        if (put.flags().ignoreLease()) {
            json.addProperty("ignore_lease", true);
        }
        return json;
    }

    private static JsonObject json(KeyRangeView range) {
        JsonObject json = new JsonObject();
        json.addProperty("key", base64(range.key()));
        json.addProperty("range_end", base64(range.rangeEnd()));
        return json;
    }

    private static String base64(BytesView view) {
        return Base64.getEncoder().encodeToString(view.copy());
    }
}
