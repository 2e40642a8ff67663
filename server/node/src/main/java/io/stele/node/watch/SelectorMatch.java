package io.stele.node.watch;

import io.stele.machine.index.Selection;
import io.stele.machine.label.LabelExtractor;
import io.stele.machine.label.LabelSource;
import io.stele.machine.label.Labels;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.codec.EventFlagsEncoder;
import org.agrona.DirectBuffer;

/** Classifies one event for selector watches. Its two values are parsed once, when the first watch needs them. */
final class SelectorMatch {
    /** The key matches neither before nor after the change. Other results are event flags. */
    static final int IRRELEVANT = -1;

    static final byte ENTERED = EventFlagsEncoder.entered((byte) 0, true);
    static final byte LEFT = EventFlagsEncoder.left((byte) 0, true);

    private final LabelExtractor extractor = new LabelExtractor();
    private final Labels before = new Labels();
    private final Labels after = new Labels();
    private final RevisionView previous = new RevisionView();
    /** The index whose labels were read for the current event; 0 if none were. */
    private long parsedFor;

    private boolean existedBefore;
    private long parsedBytes;

    void onNextEvent() {
        parsedFor = 0;
    }

    int flags(Selection selection, EventBatch batch, int event) {
        boolean existsAfter = !batch.isDeletion(event);
        if (parsedFor != selection.index().createdIndex()) {
            parsedFor = selection.index().createdIndex();
            LabelSource source = selection.index().source();
            if (existsAfter) {
                parse(source, batch.buffer(), batch.valueOffset(event), batch.valueLength(event), after);
            }
            existedBefore = batch.readReplaced(event, previous);
            if (existedBefore) {
                parse(source, previous.buffer(), previous.valueOffset(), previous.valueLength(), before);
            }
        }
        boolean matched = existedBefore && selection.selector().matches(before);
        if (existsAfter && selection.selector().matches(after)) {
            return matched ? 0 : ENTERED;
        }
        return matched ? LEFT : IRRELEVANT;
    }

    /** Bytes parsed since the last call. */
    long takeParsedBytes() {
        long bytes = parsedBytes;
        parsedBytes = 0;
        return bytes;
    }

    private void parse(LabelSource source, DirectBuffer buffer, int offset, int length, Labels into) {
        extractor.extract(source, buffer, offset, length, into);
        parsedBytes += length;
    }
}
