package io.stele.machine;

import io.stele.index.KeyIndex;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.view.BytesView;
import io.stele.protocol.view.RequestHead;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.cursor.LeafLookahead;
import org.agrona.DirectBuffer;

/**
 * Lets consecutive entries share the verification of pages and the waits for memory. Each entry is still applied by
 * itself, so no state, digest or reply depends on the batches.
 */
public final class ApplyBatch {
    /** The most entries that are worth announcing at once. */
    public static final int ANNOUNCED_MAX = LeafLookahead.KEYS_MAX;

    private final PageStore store;
    private final LeafLookahead leaves;
    private final KeyIndex index;
    private final RequestHead head = new RequestHead();
    private final BytesView key = new BytesView();

    ApplyBatch(StateParts state) {
        store = state.store;
        leaves = state.space.keys.lookahead();
        index = state.space.index();
    }

    /** Notes the first key of an entry that will be applied soon. The entry need not be verified yet. */
    public void announce(byte entryType, DirectBuffer buffer, int offset, int length) {
        if ((entryType == StateMachine.COMMAND || entryType == PrincipalEntry.TYPE)
                && length >= 0
                && length <= buffer.capacity() - offset
                && head.wrap(buffer, offset, offset + length)
                && beginsWithKey(head.templateId())
                && head.nextField(key)) {
            leaves.add(buffer, key.offset(), key.length());
            index.announce(buffer, key.offset(), key.length());
        }
    }

    private static boolean beginsWithKey(int templateId) {
        return templateId == PutRequestDecoder.TEMPLATE_ID
                || templateId == CompareDecoder.TEMPLATE_ID
                || templateId == DeleteRangeRequestDecoder.TEMPLATE_ID;
    }

    /** Begins or continues the batch, and loads what the keys that were announced since the last call need. */
    public void begin() {
        store.beginBatch();
        index.loadAnnounced();
        leaves.load();
    }

    /** Must follow {@link #begin}, also after an exception. */
    public void end() {
        store.endBatch();
    }
}
