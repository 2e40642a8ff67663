package io.stele.storage.page.layout;

import org.agrona.DirectBuffer;

/** A view of a value that lies in two places: {@link #head} followed by {@link #tail}, which may be empty. */
public final class SplitValue {
    public final Slice head = new Slice();
    public final Slice tail = new Slice();

    public int length() {
        return head.length() + tail.length();
    }

    /** Points this view at a value that is all head. */
    public SplitValue wrap(DirectBuffer buffer, int offset, int length) {
        head.wrap(buffer, offset, length);
        tail.wrap(buffer, offset + length, 0);
        return this;
    }
}
