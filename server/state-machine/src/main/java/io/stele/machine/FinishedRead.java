package io.stele.machine;

import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;

/** Stands for a read whose only slice has been written, and keeps its history for the values that are cut from it. */
record FinishedRead(HistoryHold hold) implements SlicedRead {
    @Override
    public boolean next(ReplyEncoder reply, int bytes) {
        throw new IllegalStateException("the read has ended");
    }

    @Override
    public long heldRevision() {
        return hold.revision;
    }

    @Override
    public boolean isDone() {
        return true;
    }

    @Override
    public void close() {
        hold.release();
    }
}
