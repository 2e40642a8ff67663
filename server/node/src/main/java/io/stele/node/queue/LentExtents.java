package io.stele.node.queue;

import io.stele.storage.page.ExtentLoan;
import io.stele.transport.server.LentValues;
import org.agrona.MutableDirectBuffer;

/** The store's loan for the client link, which knows nothing of the store. */
record LentExtents(ExtentLoan loan) implements LentValues {
    @Override
    public int count() {
        return loan.count();
    }

    @Override
    public int offset(int index) {
        return loan.offset(index);
    }

    @Override
    public int length(int index) {
        return loan.length(index);
    }

    @Override
    public boolean copyTo(MutableDirectBuffer buffer, int frameOffset) {
        return loan.copyTo(buffer, frameOffset);
    }

    @Override
    public void close() {
        loan.close();
    }
}
