package io.stele.protocol.view;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.MessageTable;
import io.stele.protocol.codec.AccessCheckRequestDecoder;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.protocol.codec.SelectWatchRequestDecoder;
import io.stele.protocol.codec.WatchCreateRequestDecoder;
import org.agrona.DirectBuffer;

/** The key range of any message that names one. What an empty key or range end means is up to the request. */
public final class KeyRangeView {
    private final RangeRequestDecoder range = new RangeRequestDecoder();
    private final DeleteRangeRequestDecoder delete = new DeleteRangeRequestDecoder();
    private final CompareDecoder compare = new CompareDecoder();
    private final WatchCreateRequestDecoder watch = new WatchCreateRequestDecoder();
    private final SelectRequestDecoder select = new SelectRequestDecoder();
    private final SelectWatchRequestDecoder selectWatch = new SelectWatchRequestDecoder();
    private final AccessCheckRequestDecoder access = new AccessCheckRequestDecoder();
    private final BytesView key = new BytesView();
    private final BytesView rangeEnd = new BytesView();

    /** Throws {@link IllegalArgumentException} for a message without a key range. */
    public KeyRangeView wrap(MessageSequence message) {
        DirectBuffer buffer = message.buffer();
        switch (message.templateId()) {
            case RangeRequestDecoder.TEMPLATE_ID -> {
                key.wrapSkipped(buffer, message.decode(range).skipKey(), range.limit());
                rangeEnd.wrapSkipped(buffer, range.skipRangeEnd(), range.limit());
            }
            case DeleteRangeRequestDecoder.TEMPLATE_ID -> {
                key.wrapSkipped(buffer, message.decode(delete).skipKey(), delete.limit());
                rangeEnd.wrapSkipped(buffer, delete.skipRangeEnd(), delete.limit());
            }
            case CompareDecoder.TEMPLATE_ID -> {
                key.wrapSkipped(buffer, message.decode(compare).skipKey(), compare.limit());
                rangeEnd.wrapSkipped(buffer, compare.skipRangeEnd(), compare.limit());
            }
            case WatchCreateRequestDecoder.TEMPLATE_ID -> {
                key.wrapSkipped(buffer, message.decode(watch).skipKey(), watch.limit());
                rangeEnd.wrapSkipped(buffer, watch.skipRangeEnd(), watch.limit());
            }
            case SelectRequestDecoder.TEMPLATE_ID -> {
                key.wrapSkipped(buffer, message.decode(select).skipKey(), select.limit());
                rangeEnd.wrapSkipped(buffer, select.skipRangeEnd(), select.limit());
            }
            case SelectWatchRequestDecoder.TEMPLATE_ID -> {
                key.wrapSkipped(buffer, message.decode(selectWatch).skipKey(), selectWatch.limit());
                rangeEnd.wrapSkipped(buffer, selectWatch.skipRangeEnd(), selectWatch.limit());
            }
            case AccessCheckRequestDecoder.TEMPLATE_ID -> {
                key.wrapSkipped(buffer, message.decode(access).skipKey(), access.limit());
                rangeEnd.wrapSkipped(buffer, access.skipRangeEnd(), access.limit());
            }
            default ->
                throw new IllegalArgumentException(MessageTable.name(message.templateId()) + " has no key range");
        }
        return this;
    }

    public BytesView key() {
        return key;
    }

    public BytesView rangeEnd() {
        return rangeEnd;
    }
}
