package io.stele.machine.cluster;

import io.stele.machine.record.MachineMetadata;
import io.stele.machine.request.Effect;
import io.stele.machine.request.RequestType;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import org.agrona.DirectBuffer;

/**
 * etcd's rules for the requests that an alarm refuses.
 *
 * <p>NOSPACE refuses puts, transactions with a put in any branch, lease grants and new index entries; removals are
 * allowed. CORRUPT refuses every change of keys, leases or indexes.
 *
 * <p>A cluster that follows etcd refuses those changes too, and changes of users and roles, unless they come from etcd.
 */
public final class AlarmRules {
    private final AlarmTable alarms;
    private final MachineMetadata metadata;
    private final MessageSequence parts = new MessageSequence();

    public AlarmRules(AlarmTable alarms, MachineMetadata metadata) {
        this.metadata = metadata;
        this.alarms = alarms;
    }

    /** Why the request is refused, or null. */
    public ApiError refusal(DirectBuffer request, int offset, int length) {
        if (alarms.alarms().isEmpty() && !metadata.followsEtcd()) {
            return null;
        }
        RequestType type = RequestType.of(request, offset);
        Effect effect = type.effect();
        if (metadata.followsEtcd()
                && type != RequestType.FOLLOW
                && (effect.changesKeySpace() || effect == Effect.CHANGES_AUTH)) {
            return ApiError.FOLLOWS_ETCD;
        }
        if (alarms.isRaised(AlarmTable.CORRUPT) && effect.changesKeySpace()) {
            return ApiError.CORRUPT;
        }
        return alarms.isRaised(AlarmTable.NO_SPACE) && adds(request, offset, length) ? ApiError.NO_SPACE : null;
    }

    private boolean adds(DirectBuffer request, int offset, int length) {
        parts.wrap(request, offset, length);
        while (parts.next()) {
            RequestType type = RequestType.of(parts.templateId()); // null for a comparison
            if (type != null && type.effect() == Effect.ADDS) {
                return true;
            }
        }
        return false;
    }
}
