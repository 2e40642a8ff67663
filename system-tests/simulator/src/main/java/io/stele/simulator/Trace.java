package io.stele.simulator;

import java.util.Locale;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;

/** The events of a run. They are hashed into one number, to compare two runs of a seed, and optionally printed. */
public final class Trace {
    private static final long PRIME = 0x100000001B3L;

    private final NanoClock clock;
    private final Consumer<String> listener;
    private long hash = 0xCBF29CE484222325L;
    private long step;

    /** @param listener receives readable lines; may be null */
    public Trace(NanoClock clock, Consumer<String> listener) {
        this.clock = clock;
        this.listener = listener;
    }

    /** Whether there is a listener, so that formatting a line is worthwhile. */
    public boolean isRead() {
        return listener != null;
    }

    public void step(long number) {
        step = number;
        fold(number);
    }

    /** Adds a number to the trace hash. */
    public void fold(long value) {
        long h = (hash ^ value) * PRIME;
        hash = h ^ (h >>> 29);
    }

    /** Adds bytes to the trace hash. */
    public void fold(byte[] bytes) {
        long h = hash;
        for (byte b : bytes) {
            h = (h ^ (b & 0xFF)) * PRIME;
        }
        hash = h;
        fold(bytes.length);
    }

    /** Adds a short text to the trace hash. */
    public void fold(String text) {
        for (int i = 0; i < text.length(); i++) {
            fold(text.charAt(i));
        }
    }

    /** Sends a line to the listener. It is not part of the trace hash. */
    public void log(String line) {
        if (listener != null) {
            listener.accept(String.format(Locale.ROOT, "%8d  %12.3f ms  %s", step, clock.nanoTime() / 1e6, line));
        }
    }

    public long hash() {
        return hash;
    }
}
