package io.stele.machine.index;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.StateMachine;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.model.Reply;
import io.stele.machine.model.ReplyCodec;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** Reads one label query slice by slice, as a node and its client do. */
final class SelectReader {
    private final ReplyEncoder encoder = new ReplyEncoder();
    private final List<Reply.Pair> pairs = new ArrayList<>();
    private final int sliceBytes;
    private final SlicedRead read;
    private Reply last;
    private int sliceCount;

    SelectReader(StateMachine machine, DirectBuffer request, int sliceBytes) {
        this.sliceBytes = sliceBytes;
        read = machine.reads().read(request, 0, request.capacity(), sliceBytes, encoder);
        take();
    }

    /** Reads one more slice; false if the query had ended. */
    boolean step() {
        if (read == null || read.isDone()) {
            return false;
        }
        if (!read.next(encoder, sliceBytes)) {
            read.close();
        }
        take();
        return true;
    }

    Reply finish() {
        while (step()) {
            assertTrue(sliceCount < 100_000, "the query does not end");
        }
        return last instanceof Reply.Range range
                ? new Reply.Range(range.revision(), range.count(), range.more(), pairs)
                : last;
    }

    int sliceCount() {
        return sliceCount;
    }

    private void take() {
        sliceCount++;
        if (encoder.length() > 0) {
            last = new ReplyCodec().decode(encoder.buffer(), 0, encoder.length());
            if (last instanceof Reply.Range range) {
                pairs.addAll(range.pairs());
            }
        }
        encoder.reset();
    }
}
