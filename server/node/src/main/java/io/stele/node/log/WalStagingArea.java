package io.stele.node.log;

import io.stele.consensus.log.StagingArea;
import io.stele.storage.wal.Wal;
import org.agrona.DirectBuffer;

/** Lets the consensus core keep new entries in the buffer from which the write-ahead log writes them. */
final class WalStagingArea implements StagingArea {
    private final Wal wal;

    WalStagingArea(Wal wal) {
        this.wal = wal;
    }

    @Override
    public int add(DirectBuffer payload, int offset, int length) {
        return wal.canStage(length) ? wal.stage(payload, offset, length) : NO_SPACE;
    }

    @Override
    public DirectBuffer buffer() {
        return wal.stagingBuffer();
    }

    @Override
    public void clear() {
        wal.clearStaged();
    }
}
