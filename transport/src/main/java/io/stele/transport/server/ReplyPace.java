package io.stele.transport.server;

import io.stele.protocol.ReplyLengths;
import io.stele.transport.server.connection.LocalConnection;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Flow control for one reply on a {@link LocalConnection}, which many calls share and which therefore cannot be paused
 * for one of them. The client's thread and the node's thread share it.
 *
 * <p>The node sends the first frame of the reply unasked. It sends further frames only while the client has allowed
 * more bytes than it has sent, so it exceeds the allowance by less than one frame. An error is sent at any time.
 *
 * <p>If the client wants lengths and the reply takes several frames, the first is an empty Continuation, by which time
 * {@link #lengths} is set.
 */
public final class ReplyPace {
    public static final int ANY_LENGTH = Integer.MAX_VALUE;

    private final boolean wantsLengths;
    private final boolean takesCutFrames;
    private final AtomicLong allowedBytes = new AtomicLong();
    private volatile ReplyLengths lengths;
    private volatile boolean isCancelled;

    private volatile int frameLength = ANY_LENGTH;

    /** For a client that needs whole frames. */
    public ReplyPace(boolean wantsLengths) {
        this(wantsLengths, false);
    }

    /** {@code takesCutFrames}: see {@link io.stele.protocol.CutFrameDescriptor}. */
    public ReplyPace(boolean wantsLengths, boolean takesCutFrames) {
        this.takesCutFrames = takesCutFrames;
        this.wantsLengths = wantsLengths;
    }

    public boolean wantsLengths() {
        return wantsLengths;
    }

    public boolean takesCutFrames() {
        return takesCutFrames;
    }

    /** About how long a frame the client has room for. */
    public int frameLength() {
        return frameLength;
    }

    /** For the client, before it sends the request or allows more. */
    public void frameLength(int length) {
        frameLength = length;
    }

    /** Null until the node has announced a long reply. */
    public ReplyLengths lengths() {
        return lengths;
    }

    /** For the node, which does not change them afterwards. */
    public void announce(ReplyLengths measured) {
        lengths = measured;
    }

    /** For the node: whether it may send a further frame. */
    public boolean isOpen() {
        return allowedBytes.get() > 0;
    }

    /** For the node, before it sends a further frame. */
    public void onSent(int length) {
        allowedBytes.addAndGet(-length);
    }

    /** Whether the client no longer wants the reply. The node then ends it with an error. */
    public boolean isCancelled() {
        return isCancelled;
    }

    public void allow(long bytes) {
        allowedBytes.addAndGet(bytes);
    }

    public void cancel() {
        isCancelled = true;
    }
}
