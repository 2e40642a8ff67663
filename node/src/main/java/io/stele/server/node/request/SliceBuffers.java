package io.stele.server.node.request;

import io.stele.machine.Reads;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.ValueGaps;
import java.util.ArrayList;
import java.util.List;

/** The buffers of the slices that reader threads fill with values. Without a free one, the node copies them itself. */
final class SliceBuffers {
    static final int COUNT_MAX = 8;

    /** Of all buffers. The slice that was built last can exceed it by its longest value. */
    private static final int CAPACITY_MAX = 6 * 1024 * 1024;

    /** One buffer, and the slice in it. */
    static final class Slot {
        final ReplyEncoder frame = new ReplyEncoder();
        ValueGaps gaps;

        /** Whether further slices follow. */
        boolean hasMore;

        private boolean isTaken;

        /** A reader thread may still be writing to it. */
        void release() {
            isTaken = false;
            gaps.cancel();
        }

        private boolean isFree() {
            return !isTaken && gaps.cancel();
        }
    }

    private final List<Slot> slots = new ArrayList<>();

    /** An empty slot whose next slice leaves gaps; null if there is none. */
    Slot take(Reads reads, long raftTerm, int valueLengthMin) {
        Slot free = null;
        long capacity = 0;
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.get(i);
            capacity += slot.frame.buffer().capacity();
            free = free == null && slot.isFree() ? slot : free;
        }
        if (capacity > CAPACITY_MAX) {
            slots.remove(free);
            return null;
        }
        if (free == null) {
            if (slots.size() == COUNT_MAX || capacity > CAPACITY_MAX / 2) {
                return null;
            }
            free = new Slot();
            slots.add(free);
        }
        free.isTaken = true;
        free.frame.reset();
        free.frame.raftTerm(raftTerm);
        free.gaps = reads.leaveGaps(free.frame, valueLengthMin);
        return free;
    }
}
