package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SocketReadsTest {
    private final SocketReads reads = new SocketReads();
    private final SocketReads.Socket first = reads.newSocket();
    private final SocketReads.Socket second = reads.newSocket();

    @Test
    void shouldSkipAnEmptySocketOnlyUntilTheRunEnds() {
        reads.beginRun(false);
        first.onEmpty();
        assertFalse(first.mayRead());
        assertTrue(second.mayRead());
        reads.endRun();
        reads.beginRun(false);
        assertTrue(first.mayRead());
    }

    @Test
    void shouldReadEverySocketOutsideOfARun() {
        reads.beginRun(true);
        assertFalse(first.mayRead());
        reads.endRun();
        first.onEmpty();
        assertTrue(first.mayRead());
    }
}
