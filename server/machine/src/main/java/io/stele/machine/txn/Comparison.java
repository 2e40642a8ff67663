package io.stele.machine.txn;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.Steps;
import io.stele.machine.record.Bytes;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.view.BytesView;
import io.stele.protocol.view.CompareView;

/** One comparison of a transaction, as a view of the request. It tests one key at a time, and counts its steps. */
final class Comparison {
    final KeyRange range = new KeyRange();

    private final KeySpace space;
    private final CompareView compare = new CompareView();
    private final RevisionView content = new RevisionView();
    private long stepCount;

    Comparison(KeySpace space) {
        this.space = space;
    }

    void wrap(MessageSequence sequence) {
        compare.wrap(sequence);
        range.wrap(compare.key(), compare.rangeEnd());
    }

    CompareTarget target() {
        return compare.target();
    }

    /** Rises with the {@link Steps} of each test, which depend on nothing but the keys and their values. */
    long stepCount() {
        return stepCount;
    }

    /** Tests a range without keys: its numbers count as 0, and every value comparison fails. */
    boolean holdsForNothing() {
        stepCount++;
        return switch (compare.target()) {
            case VALUE -> false;
            case VERSION, CREATE, MOD, LEASE -> isMetBy(Long.compare(0, compare.number()));
            case NULL_VAL, SBE_UNKNOWN -> isMetBy(0);
        };
    }

    boolean holdsFor(KeyRecord record, int keyLength) {
        stepCount += Steps.ofKey(keyLength);
        int order = switch (compare.target()) {
            case VALUE -> compareValue(record);
            case VERSION -> Long.compare(record.version, compare.number());
            case CREATE -> Long.compare(record.createRevision, compare.number());
            case MOD -> Long.compare(record.modRevision, compare.number());
            case LEASE -> Long.compare(record.lease, compare.number());
            case NULL_VAL, SBE_UNKNOWN -> 0; // as in etcd, an unknown target compares as equal
        };
        return isMetBy(order);
    }

    private int compareValue(KeyRecord record) {
        space.content(record.modRevision, record.modSubRevision, content);
        stepCount += Steps.ofValue(content.valueLength());
        BytesView value = compare.value();
        return Bytes.compare(
                content.buffer(),
                content.valueOffset(),
                content.valueLength(),
                value.buffer(),
                value.offset(),
                value.length());
    }

    private boolean isMetBy(int order) {
        return switch (compare.result()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NULL_VAL, SBE_UNKNOWN -> true; // as in etcd, an unknown relation always holds
        };
    }
}
