package io.stele.machine;

import io.stele.machine.cluster.AlarmRules;
import io.stele.machine.kv.Operations;
import io.stele.machine.kv.RemovalCount;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.request.RequestType;
import io.stele.machine.txn.TxnEstimate;
import io.stele.protocol.ApiError;
import io.stele.protocol.Crc32cAlgebra;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.PutRequestDecoder;
import org.agrona.DirectBuffer;

/** What the node asks about a request before it proposes, reads or applies it. Changes nothing. */
public final class AdmissionQueries {
    private final AlarmRules alarmRules;
    private final Operations operations;
    private final RequestValidator validator;
    private final RemovalCount removals;
    private final TxnEstimate estimate;
    private final MachineLimits limits;
    private final MachineMetadata metadata;
    private final MessageSequence sequence = new MessageSequence();

    AdmissionQueries(StateParts state) {
        alarmRules = state.alarmRules;
        operations = state.operations;
        removals = new RemovalCount(state.space, state.leases);
        estimate = new TxnEstimate(state.space);
        limits = state.limits;
        metadata = state.metadata;
        validator = new RequestValidator(
                state.limits, KeyDescriptor.keyLengthMax(state.store.keyLengthMax()), state.leases);
    }

    /** Validates a request before it is proposed or read, in etcd's order. Returns the error, or null. */
    public ApiError validate(DirectBuffer request, int offset, int length) {
        RequestType type = RequestType.of(request, offset);
        return type == null ? ApiError.UNIMPLEMENTED : validator.check(type.validator(), request, offset, length);
    }

    /** Why a request would be refused for an alarm, were it applied now; null if it would not. */
    public ApiError alarmRefusal(DirectBuffer request, int offset, int length) {
        return alarmRules.refusal(request, offset, length);
    }

    /** Keys that a request removes at most, in the current state; -1 for one that may add data. */
    public long removalCount(DirectBuffer request, int offset, int length) {
        return removals.of(request, offset, length);
    }

    /** The estimated work of applying a transaction in the current state, as a multiple of the limit for one. */
    public double txnCost(DirectBuffer request, int offset, int length) {
        boolean readsWholeRanges =
                !isBounded() && SessionTable.concerns(RequestType.TXN, sequence.first(request, offset, length));
        long rangeStepsMax = readsWholeRanges ? Long.MAX_VALUE : limits.scanRowsPerSlice();
        return (double) estimate.of(request, offset, length, rangeStepsMax) / limits.txnStepsMax();
    }

    /** Whether a transaction must not be proposed, because its apply would not refuse it for its cost. */
    public boolean isTooCostly(DirectBuffer request, int offset, int length) {
        return !isBounded() && txnCost(request, offset, length) > 1;
    }

    private boolean isBounded() {
        return metadata.featureLevel() >= FeatureLevel.BOUNDED_TXNS;
    }

    /** Whether a change of this entry's bytes would be found in the checksum of the value that it stores. */
    public boolean carriesChecksum(byte entryType, DirectBuffer buffer, int offset, int length) {
        return length >= Crc32cAlgebra.WORTHWHILE_LENGTH
                && entryType == StateMachine.COMMAND
                && MessageSequence.measure(buffer, offset, offset + length) == length
                && sequence.wrap(buffer, offset, length).next()
                && sequence.templateId() == PutRequestDecoder.TEMPLATE_ID
                && operations.carriesChecksum(sequence, length);
    }
}
