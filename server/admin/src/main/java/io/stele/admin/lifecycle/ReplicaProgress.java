package io.stele.admin.lifecycle;

import static java.nio.file.StandardOpenOption.WRITE;

import io.stele.node.Node;
import io.stele.protocol.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.OptionalLong;
import org.slf4j.event.Level;

/**
 * A file in a read replica's data directory, from which {@code stele recover} tells how far the data goes, also after a
 * restart. It is overwritten in place and never synced: an older content only understates what the replica has.
 *
 * <pre>
 *  | applied revision, 8 | when the replica last had all acknowledged writes, in seconds since 1970, 8 |   big endian
 * </pre>
 */
public final class ReplicaProgress {
    private static final int LENGTH = 2 * Long.BYTES;

    private final Path file;
    private final ChangeLog log = new ChangeLog();
    private long recordedRevision;
    private long recordedNs;

    public ReplicaProgress(Path dataDirectory) {
        file = dataDirectory.resolve("replica-progress");
    }

    /** Does nothing for a member that is no replica. */
    public void record(Node node) {
        OptionalLong asOfNs = node.currentAsOfNs();
        long revision = node.status().revision();
        if (asOfNs.isEmpty() || (asOfNs.getAsLong() == recordedNs && revision == recordedRevision)) {
            return;
        }
        recordedNs = asOfNs.getAsLong();
        recordedRevision = revision;
        Instant time = Instant.now().minus(System.nanoTime() - recordedNs, ChronoUnit.NANOS);
        ByteBuffer content = ByteBuffer.allocate(LENGTH).putLong(revision).putLong(time.getEpochSecond());
        try {
            Files.write(PrivateFiles.touch(file), content.array(), WRITE);
        } catch (IOException e) {
            log.log(Level.WARN, "cannot record how far this replica's data goes, which 'stele recover' prints: " + e);
        }
    }

    /** One line for the operator. */
    public String describe() throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        if (content.limit() != LENGTH || content.getLong(0) == 0) {
            return "This replica has no record of how far its data goes. Its log will give the revision.";
        }
        return "This replica has the writes up to revision " + content.getLong() + ", with all that were acknowledged"
                + " before " + Instant.ofEpochSecond(content.getLong()) + ". Later writes may be lost.";
    }
}
