package io.stele.machine;

import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.legacy.DowngradeTarget;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.AlarmAction;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.DowngradeAction;
import io.stele.protocol.codec.DowngradeRequestDecoder;
import java.util.ArrayList;
import java.util.List;

/** Executes alarm and downgrade requests. */
final class SystemOperations {

    private final AlarmTable alarms;
    private final DowngradeTarget downgrade;
    private final AlarmRequestDecoder alarm = new AlarmRequestDecoder();
    private final DowngradeRequestDecoder change = new DowngradeRequestDecoder();

    SystemOperations(AlarmTable alarms, DowngradeTarget downgrade) {
        this.alarms = alarms;
        this.downgrade = downgrade;
    }

    void alarm(MessageSequence request, long revision, ReplyEncoder reply) {
        request.decode(alarm);
        List<AlarmTable.Alarm> answer = new ArrayList<>();
        int kind = alarm.alarm();
        boolean isKnown = kind == AlarmTable.NO_SPACE || kind == AlarmTable.CORRUPT;
        AlarmTable.Alarm changed = switch (alarm.action()) {
            case ACTIVATE -> isKnown ? alarms.raise(kind, alarm.memberId(), alarm.cause()) : null;
            case DISARM -> isKnown ? alarms.lift(kind, alarm.memberId()) : null;
            case LIST, NULL_VAL, SBE_UNKNOWN -> null;
        };
        if (changed != null) {
            answer.add(changed);
        } else if (alarm.action() == AlarmAction.LIST) {
            alarms.alarms().stream()
                    .filter(raised -> kind == 0 || raised.alarm() == kind)
                    .forEach(answer::add);
        }
        if (reply != null) {
            reply.alarms(alarm.correlationId(), revision, answer);
        }
    }

    /** Enabling is refused at validation, but logs of the first release may contain it. */
    void downgrade(MessageSequence request, String clusterVersion, long revision, ReplyEncoder reply) {
        request.decode(change);
        if (change.action() == DowngradeAction.ENABLE && downgrade.isSet()) {
            if (reply != null) {
                reply.error(ApiError.DOWNGRADE_IN_PROGRESS, change.correlationId(), revision);
            }
            return;
        }
        if (change.action() == DowngradeAction.ENABLE) {
            downgrade.set(Math.max(0, DowngradeTarget.parse(change.targetVersion())));
        } else {
            downgrade.clear();
        }
        if (reply != null) {
            reply.downgrade(change.correlationId(), revision, clusterVersion);
        }
    }
}
