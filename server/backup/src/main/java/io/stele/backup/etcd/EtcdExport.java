package io.stele.backup.etcd;

import io.stele.backup.snapshot.SnapshotContent;
import io.stele.machine.MachineView;
import io.stele.machine.index.Index;
import io.stele.storage.page.ReadView;
import io.stele.storage.page.layout.Slice;
import java.security.MessageDigest;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Produces a pinned state as an etcd snapshot, in pieces of bounded length and work, without a temporary file. A first
 * pass measures the database and produces nothing; the second writes it.
 */
public final class EtcdExport implements SnapshotContent {
    /** etcd's default {@code --quota-backend-bytes}. */
    private static final long ETCD_QUOTA_BYTES = 2L * 1024 * 1024 * 1024;

    private enum Phase {
        MEASURE,
        WRITE,
        HASH,
        DONE
    }

    private final ReadView view;
    private final Consumer<String> warnings;
    private final PendingPages output = new PendingPages();
    private final MessageDigest hash = EtcdSnapshot.sha256();
    private final UnsafeBuffer piece = new UnsafeBuffer(new byte[PIECE_BYTES]);
    private final Slice slice = new Slice();
    private Phase phase = Phase.MEASURE;
    private BoltWriter writer = BoltWriter.measuring();
    private EtcdBuckets buckets;
    private BoltWriter.Layout layout;
    private long remainingBytes;

    /**
     * Exports the machine's current state, which {@code view} has just pinned, and closes the view with itself.
     *
     * @param warnings gets a line for each thing that etcd will not have, or cannot use as it is
     */
    public EtcdExport(MachineView machine, ReadView view, Consumer<String> warnings) {
        this.view = view;
        this.warnings = warnings;
        buckets = new EtcdBuckets(view, writer, warnings);
        for (Index index : machine.indexes().catalog().all()) {
            warnings.accept("label index '" + index.name() + "' is left out, because etcd has none; its keys are kept");
        }
        if (!machine.alarms().alarms().isEmpty()) {
            warnings.accept("the cluster has active alarms, which are left out");
        }
    }

    @Override
    public Slice nextPiece() {
        if (output.isEmpty()) {
            switch (phase) {
                case MEASURE -> measure();
                case WRITE -> write();
                case HASH -> {
                    phase = Phase.DONE;
                    remainingBytes = 0;
                    piece.putBytes(0, hash.digest());
                    return slice.wrap(piece, 0, EtcdSnapshot.HASH_LENGTH);
                }
                case DONE -> throw new IllegalStateException("the export is complete");
            }
        }
        output.take(PIECE_BYTES, slice);
        piece.putBytes(0, slice.buffer(), slice.offset(), slice.length());
        hash.update(piece.byteArray(), 0, slice.length());
        remainingBytes -= slice.length();
        return slice.wrap(piece, 0, slice.length());
    }

    @Override
    public boolean isDone() {
        return phase == Phase.DONE;
    }

    /** Exact once the first bytes have been produced, and 0 before. */
    @Override
    public long remainingBytes() {
        return remainingBytes;
    }

    /** Key versions that the current pass has handled. */
    long versionCount() {
        return buckets.versionCount();
    }

    /** What the complete file holds. */
    String contents() {
        return buckets.contents();
    }

    @Override
    public void close() {
        view.close();
    }

    private void measure() {
        if (buckets.advance(PIECE_BYTES)) {
            return;
        }
        layout = writer.finish();
        remainingBytes = layout.pageCount() * BoltWriter.PAGE_LENGTH + EtcdSnapshot.HASH_LENGTH;
        if (remainingBytes > ETCD_QUOTA_BYTES) {
            warnings.accept("the database takes " + remainingBytes + " bytes, more than etcd's default quota;"
                    + " start etcd with a higher --quota-backend-bytes");
        }
        writer = BoltWriter.writing(layout, output);
        buckets = new EtcdBuckets(view, writer, repeated -> {});
        phase = Phase.WRITE;
    }

    private void write() {
        if (buckets.advance(PIECE_BYTES)) {
            return;
        }
        BoltWriter.Layout written = writer.finish();
        if (!written.equals(layout)) {
            throw new IllegalStateException("measured " + layout + " but wrote " + written);
        }
        phase = Phase.HASH;
    }
}
