package io.stele.transport.peer;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** What a link delivered, in order: {@code 2: hello}, {@code 2 restarted}, {@code 9 is a stranger}. */
public final class Received implements PeerHandler {
    public final List<String> events = new ArrayList<>();
    public final List<byte[]> frames = new ArrayList<>();

    /** The members that were reported as stopped. */
    public final List<Long> gone = new ArrayList<>();

    /** The members that have rejected this process as a duplicate. */
    public final List<Long> reportedDuplicateBy = new ArrayList<>();

    /** Thrown after receiving a frame, unless it is null. */
    public RuntimeException failure;

    @Override
    public void onPeerRestarted(long memberId) {
        events.add(memberId + " restarted");
    }

    @Override
    public void onFrame(long memberId, DirectBuffer buffer, int offset, int length) {
        byte[] frame = new byte[length];
        buffer.getBytes(offset, frame);
        frames.add(frame);
        events.add(memberId + ": " + (length <= 64 ? new String(frame, StandardCharsets.UTF_8) : "long"));
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void onPeerStopped(long memberId) {
        gone.add(memberId);
    }

    @Override
    public void onRejectedAsDuplicate(long memberId) {
        reportedDuplicateBy.add(memberId);
    }

    @Override
    public void onUnknownPeer(long memberId) {
        events.add(memberId + " is a stranger");
    }
}
