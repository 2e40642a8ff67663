package io.stele.node.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.gson.stream.JsonWriter;
import io.stele.settings.AuthConfig;
import io.stele.settings.ConfigException;
import io.stele.transport.server.port.Caller;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log: one JSON object per line, written by its own thread. The node never waits for it. When the file cannot
 * keep up, failed requests are dropped before successful ones, and a {@code dropped} event gives the count.
 */
public final class AuditLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int QUEUED_MAX = 4096;
    private static final int TEXT_LENGTH_MAX = 256;
    private static final long CLOSE_WAIT_MS = 2000;
    private static final Map<String, String> END = Map.of();

    private final BlockingQueue<Map<String, String>> queue = new ArrayBlockingQueue<>(QUEUED_MAX + 1);
    private final AtomicLong droppedCount = new AtomicLong();
    private final Thread writer = new Thread(this::writeUntilClosed, "stele-audit");
    private final AuditFile file;
    private final String member;
    private final EpochClock clock;
    private boolean isFailing;

    /** Throws a {@link ConfigException} if the file cannot be written. */
    public AuditLog(AuthConfig config, String member, EpochClock clock) {
        this.member = member;
        this.clock = clock;
        file = new AuditFile(config.auditLog(), config.auditLogBytesMax());
        try {
            file.append(new byte[0]);
        } catch (IOException e) {
            throw new ConfigException("--audit-log-file: cannot write " + config.auditLog() + ": " + e);
        }
        writer.setDaemon(true);
        writer.start();
    }

    /**
     * Records one event. Called by one thread.
     *
     * @param details from {@link AuditDetails}
     * @param error the error's text; null for success
     */
    public void record(String event, Caller caller, String user, Map<String, String> details, String error) {
        if (queue.size() >= (error == null ? QUEUED_MAX : QUEUED_MAX / 2)) {
            droppedCount.incrementAndGet();
            return;
        }
        Map<String, String> fields = begin(event);
        fields.put("user", user);
        fields.put("address", caller.address());
        fields.put("certificate_cn", caller.certificateName());
        fields.putAll(details);
        fields.put("result", error == null ? "ok" : error);
        fields.values().removeIf(String::isEmpty);
        fields.replaceAll(
                (name, text) -> text.length() > TEXT_LENGTH_MAX ? text.substring(0, TEXT_LENGTH_MAX) + "..." : text);
        queue.add(fields);
    }

    /** Writes the queued events, unless the file hangs. */
    @Override
    public void close() {
        queue.add(END);
        try {
            writer.join(CLOSE_WAIT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Map<String, String> begin(String event) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("time", Instant.ofEpochMilli(clock.time()).toString());
        fields.put("member", member);
        fields.put("event", event);
        return fields;
    }

    private void writeUntilClosed() {
        boolean isClosed = false;
        try {
            while (!isClosed) {
                List<Map<String, String>> batch = new ArrayList<>();
                batch.add(queue.take());
                queue.drainTo(batch);
                isClosed = batch.removeIf(END::equals);
                write(batch);
            }
        } catch (InterruptedException e) {
            LOG.warn("the audit log's thread was interrupted; no further events are recorded");
        }
    }

    private void write(List<Map<String, String>> batch) {
        long dropped = droppedCount.getAndSet(0);
        try {
            ByteArrayOutputStream lines = new ByteArrayOutputStream();
            if (isFailing) {
                lines.write('\n'); // the failed write may have left half a line
            }
            for (Map<String, String> fields : batch) {
                encode(fields, lines);
            }
            if (dropped > 0) {
                Map<String, String> fields = begin("dropped");
                fields.put("count", Long.toString(dropped));
                encode(fields, lines);
            }
            file.append(lines.toByteArray());
            isFailing = false;
        } catch (IOException e) {
            droppedCount.addAndGet(dropped + batch.size());
            if (!isFailing) {
                LOG.warn("cannot write the audit log; events are dropped until it is writable: {}", e.toString());
            }
            isFailing = true;
        }
    }

    /** In ASCII, so that a client's text cannot reorder or break the lines in a viewer. */
    private static void encode(Map<String, String> fields, ByteArrayOutputStream lines) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonWriter out = new JsonWriter(text)) {
            out.beginObject();
            for (Map.Entry<String, String> field : fields.entrySet()) {
                out.name(field.getKey()).value(field.getValue());
            }
            out.endObject();
        }
        text.append('\n').toString().chars().forEach(c -> {
            if (c < 0x80) {
                lines.write(c);
            } else {
                lines.writeBytes(("\\u" + HexFormat.of().withUpperCase().toHexDigits((char) c)).getBytes(US_ASCII));
            }
        });
    }
}
