package io.stele.machine.follow;

import io.stele.machine.auth.AuthOperations;
import io.stele.machine.auth.AuthTable;
import io.stele.machine.history.Compactor;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.Operations;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.YieldHook;
import io.stele.machine.lease.LeaseOperations;
import io.stele.machine.record.AuthRecord;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.FollowAction;
import io.stele.protocol.codec.FollowRequestDecoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.storage.page.PageStore;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Executes {@code FollowRequest}s. Each names the state that it leads to, so a repetition changes nothing. Records are
 * read twice: first to check them, because an entry that is refused must have no effect.
 */
public final class FollowOperations {
    private final MachineMetadata metadata;
    private final Targets targets;
    private final StoredParts stored;
    private final int keyLengthMax;
    private final int recordLengthMax;
    private final FollowRequestDecoder request = new FollowRequestDecoder();

    /** What the requests change. */
    public record Targets(
            KeySpace space,
            Operations keys,
            LeaseOperations leases,
            AuthOperations auth,
            AuthTable authTable,
            Compactor compactor) {}

    public FollowOperations(PageStore store, MachineMetadata metadata, Targets targets) {
        this.metadata = metadata;
        this.targets = targets;
        stored = new StoredParts(store);
        keyLengthMax = KeyDescriptor.keyLengthMax(store.keyLengthMax());
        recordLengthMax = store.valueLengthMax() - RevisionDescriptor.HEADER_LENGTH_MAX;
    }

    public void execute(MessageSequence sequence, long logIndex, YieldHook yieldHook, ReplyEncoder reply) {
        sequence.decode(request);
        ApiError error = metadata.followsEtcd() ? execute(logIndex, yieldHook) : null;
        if (reply != null && error != null) {
            reply.error(error, request.correlationId(), targets.space.revision());
        } else if (reply != null) {
            reply.follow(
                    request.correlationId(),
                    targets.space.revision(),
                    metadata.followsEtcd(),
                    metadata.compactRevision(),
                    accessNumber());
        }
    }

    private ApiError execute(long logIndex, YieldHook yieldHook) {
        long number = request.number();
        long revision = targets.space.revision();
        byte[] last = new byte[request.recordsLength()];
        request.getRecords(last, 0, last.length);
        return switch (request.action()) {
            case REPORT -> report(number, last);
            case CHANGES -> {
                if (number != revision + 1) {
                    yield number <= revision ? null : ApiError.FOLLOW_OUT_OF_ORDER;
                }
                yield storeOr(last, () -> change(last, logIndex, yieldHook));
            }
            case ACCESS -> number <= accessNumber() ? null : storeOr(last, () -> replaceAccess(last, number));
            case LEASES -> copyLeases(last, logIndex, yieldHook);
            case COMPACT -> number > metadata.compactRevision() ? targets.compactor.compact(number) : null;
            case SERVE -> number == revision ? serve() : ApiError.FOLLOW_OUT_OF_ORDER;
            case NULL_VAL, SBE_UNKNOWN -> ApiError.UNIMPLEMENTED;
        };
    }

    private long accessNumber() {
        return FollowRecords.accessNumber(targets.authTable.revision(), targets.authTable.isEnabled());
    }

    private ApiError report(long etcdRevision, byte[] clusterId) {
        if (etcdRevision > 0) {
            metadata.etcdReport(etcdRevision, request.timeMs());
        }
        if (clusterId.length == Long.BYTES) {
            metadata.timelineStart(new UnsafeBuffer(clusterId).getLong(0, ByteOrder.LITTLE_ENDIAN), 0);
        }
        return null;
    }

    private ApiError serve() {
        stored.removeAll(FollowAction.CHANGES);
        stored.removeAll(FollowAction.ACCESS);
        metadata.followsEtcd(false);
        metadata.timelineStart(metadata.etcdClusterId(), targets.space.revision());
        return null;
    }

    /** Stores a part, or completes the records with their last one. Stored parts have no gap. */
    private ApiError storeOr(byte[] bytes, Supplier<ApiError> complete) {
        int part = request.part();
        if (part != 0 && stored.get(request.action(), request.number(), part - 1) == null) {
            return ApiError.FOLLOW_OUT_OF_ORDER;
        }
        if (request.partial() != 0) {
            stored.put(request.action(), request.number(), part, bytes);
            return null;
        }
        ApiError error = complete.get();
        stored.removeAll(request.action());
        return error;
    }

    private FollowRecords records(byte[] last) {
        int count = request.part();
        return new FollowRecords(
                part -> part < count
                        ? stored.get(request.action(), request.number(), part)
                        : part == count ? last : null,
                recordLengthMax);
    }

    private ApiError change(byte[] last, long logIndex, YieldHook yieldHook) {
        FollowRecords change = records(last);
        if (!change.next()) {
            return ApiError.FOLLOW_INVALID;
        }
        // A later change may depend on an earlier one of the same revision, so the state can judge only the first.
        boolean fits = targets.keys.leadsTo(new UnsafeBuffer(change.key), change.kind, change.number);
        do {
            if (!isName(change.key)) {
                return ApiError.FOLLOW_INVALID;
            }
            yieldHook.run();
        } while (change.next());
        if (change.isMalformed() || !fits) {
            return change.isMalformed() ? ApiError.FOLLOW_INVALID : ApiError.FOLLOW_DIVERGED;
        }
        for (change = records(last); change.next(); yieldHook.run()) {
            if (change.kind == 0) {
                targets.keys.delete(new UnsafeBuffer(change.key));
            } else {
                targets.leases.ensure(change.lease, logIndex);
                targets.keys.put(new UnsafeBuffer(change.key), new UnsafeBuffer(change.value), change.lease);
            }
        }
        return null;
    }

    private ApiError copyLeases(byte[] bytes, long logIndex, YieldHook yieldHook) {
        if (request.part() != 0 || request.partial() != 0) {
            return ApiError.FOLLOW_INVALID;
        }
        FollowRecords lease = records(bytes);
        while (lease.next()) {
            if (lease.lease == 0 || lease.number < 0 || lease.number > MachineLimits.LEASE_TTL_MAX) {
                return ApiError.FOLLOW_INVALID;
            }
        }
        if (lease.isMalformed()) {
            return ApiError.FOLLOW_INVALID;
        }
        for (lease = records(bytes); lease.next(); yieldHook.run()) {
            targets.leases.copy(lease.lease, lease.number, logIndex);
        }
        return null;
    }

    private ApiError replaceAccess(byte[] last, long number) {
        NavigableMap<byte[], AuthRecord.User> users = new TreeMap<>(Arrays::compareUnsigned);
        NavigableMap<byte[], AuthRecord.Role> roles = new TreeMap<>(Arrays::compareUnsigned);
        AuthRecord.User user = null;
        AuthRecord.Role role = null;
        FollowRecords next = records(last);
        while (next.next()) {
            if (next.kind == FollowRecords.USER && isName(next.key)) {
                user = new AuthRecord.User(next.number != 0, next.value);
                users.put(next.key, user);
            } else if (next.kind == FollowRecords.ROLE && isName(next.key)) {
                role = new AuthRecord.Role();
                roles.put(next.key, role);
            } else if (next.kind == FollowRecords.USER_ROLE && user != null && !user.hasRole(next.key)) {
                user.grant(next.key);
            } else if (next.kind == FollowRecords.PERMISSION && role != null && isPermissionType(next.number)) {
                role.grant(new AuthRecord.Permission((byte) next.number, next.key, next.value));
            } else {
                return ApiError.FOLLOW_INVALID;
            }
        }
        boolean isDone = !next.isMalformed() && targets.auth.replaceAll(users, roles, number / 2, number % 2 == 1);
        return isDone ? null : ApiError.FOLLOW_INVALID;
    }

    private boolean isName(byte[] key) {
        return key.length > 0 && key.length <= keyLengthMax;
    }

    private static boolean isPermissionType(long type) {
        return type >= 0 && type <= PermissionType.READWRITE.value();
    }
}
