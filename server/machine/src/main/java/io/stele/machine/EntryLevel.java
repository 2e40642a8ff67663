package io.stele.machine;

import io.stele.machine.auth.PrincipalEntry;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.MemberRecord;
import io.stele.machine.request.Effect;
import io.stele.machine.request.RequestType;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AlarmAction;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.DowngradeAction;
import io.stele.protocol.codec.DowngradeRequestDecoder;
import io.stele.protocol.codec.FeatureLevelRequestDecoder;
import io.stele.protocol.codec.FollowAction;
import io.stele.protocol.codec.FollowRequestDecoder;
import io.stele.protocol.codec.IndexCreateRequestDecoder;
import io.stele.protocol.codec.LabelFormat;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import io.stele.protocol.codec.TokenAction;
import io.stele.protocol.codec.TokenRequestDecoder;
import io.stele.storage.file.UnsupportedVersionException;
import org.agrona.DirectBuffer;

/**
 * The feature level that a member needs to apply a log entry. Skipping an entry would make members diverge, so anything
 * that this build does not know counts as a level above its own. Every request that passes validation is known.
 * Reusable on one thread.
 */
public final class EntryLevel {
    /** The first byte of a membership change. */
    private static final int MEMBERSHIP_VERSION = 1;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final FeatureLevelRequestDecoder featureLevel = new FeatureLevelRequestDecoder();
    private final RangeRequestDecoder range = new RangeRequestDecoder();
    private final AuthChangeRequestDecoder authChange = new AuthChangeRequestDecoder();
    private final AlarmRequestDecoder alarm = new AlarmRequestDecoder();
    private final DowngradeRequestDecoder downgrade = new DowngradeRequestDecoder();
    private final IndexCreateRequestDecoder indexCreate = new IndexCreateRequestDecoder();
    private final TokenRequestDecoder token = new TokenRequestDecoder();
    private final FollowRequestDecoder follow = new FollowRequestDecoder();

    /**
     * Returns the level that the entry needs. Allocates only for a membership change.
     *
     * @throws UnsupportedVersionException if it is above {@code supportedLevel}
     */
    public int require(byte entryType, DirectBuffer buffer, int offset, int length, int supportedLevel) {
        int level = switch (entryType) {
            case StateMachine.NOOP -> FeatureLevel.BASE;
            case StateMachine.MEMBERSHIP -> membership(buffer, offset, length);
            case StateMachine.COMMAND -> command(buffer, offset, length);
            case PrincipalEntry.TYPE -> {
                requireKnown(
                        "principal kind",
                        PrincipalEntry.kindCode(buffer, offset, length),
                        PrincipalEntry.KIND_CODE_MAX);
                int requestLength = PrincipalEntry.requestLength(entryType, buffer, offset, length);
                yield Math.max(FeatureLevel.AUTH, command(buffer, offset, requestLength));
            }
            default -> throw unknown("type", entryType & 0xFF);
        };
        if (level > supportedLevel) {
            throw new UnsupportedVersionException("the feature level of a log entry", level, supportedLevel);
        }
        return level;
    }

    private static int membership(DirectBuffer buffer, int offset, int length) {
        if (length == 0) {
            return FeatureLevel.BASE;
        }
        requireKnown("membership format", buffer.getByte(offset) & 0xFF, MEMBERSHIP_VERSION);
        MemberRecord record = MemberTable.recordOf(buffer, offset, length);
        return switch (record == null ? MemberRecord.Mark.NONE : record.mark()) {
            case NONE -> FeatureLevel.BASE;
            case AUTO_PROMOTED -> FeatureLevel.AUTO_PROMOTION;
            case REPLICA -> FeatureLevel.REPLICAS;
            case STANDBY -> FeatureLevel.STANDBYS;
        };
    }

    private int command(DirectBuffer buffer, int offset, int length) {
        int limit = offset + length;
        int at = offset + measure(buffer, offset, limit);
        RequestType type = RequestType.of(buffer, offset);
        if (type == null || type.effect() == Effect.NONE) {
            throw unknown("command", RequestFrame.templateId(buffer, offset));
        }
        int level = message(type, buffer, offset);
        while (at < limit) {
            int partLength = measure(buffer, at, limit);
            RequestType part = RequestType.of(buffer, at); // null for a comparison
            if (part != null) {
                level = Math.max(level, message(part, buffer, at));
            }
            at += partLength;
        }
        return length > RequestLevel.BASE_LENGTH_MAX ? Math.max(level, FeatureLevel.AUTH) : level;
    }

    private static int measure(DirectBuffer buffer, int offset, int limit) {
        int length = MessageSequence.measure(buffer, offset, limit);
        if (length == MessageSequence.UNKNOWN) {
            throw unknown("command", RequestFrame.templateId(buffer, offset));
        }
        if (length < 0) {
            throw new MalformedMessageException("a command does not fit its log entry");
        }
        return length;
    }

    /**
     * The level of the row, after checking the enum fields that select what the message does. Comparisons are not
     * checked: etcd defines the outcome of their unknown values.
     */
    private int message(RequestType type, DirectBuffer buffer, int offset) {
        switch (type) {
            case FEATURE_LEVEL -> {
                // Proposed at the old level, but only a member of the new one can apply it.
                return Math.max(
                        FeatureLevel.AUTH,
                        featureLevel.wrapAndApplyHeader(buffer, offset, header).level());
            }
            case RANGE -> {
                range.wrapAndApplyHeader(buffer, offset, header);
                requireKnown("sort order", range.sortOrderRaw(), SortOrder.DESCEND.value());
                requireKnown("sort target", range.sortTargetRaw(), SortTarget.VALUE.value());
            }
            case AUTH_CHANGE -> {
                authChange.wrapAndApplyHeader(buffer, offset, header);
                requireKnown("auth change", authChange.changeRaw(), AuthChange.ROLE_REVOKE.value());
                // Other changes ignore the permission, and may carry any value there.
                if (authChange.change() == AuthChange.ROLE_GRANT) {
                    requireKnown("permission type", authChange.permissionRaw(), PermissionType.READWRITE.value());
                }
            }
            case ALARM -> {
                alarm.wrapAndApplyHeader(buffer, offset, header);
                requireKnown("alarm action", alarm.actionRaw(), AlarmAction.DISARM.value());
                requireKnown("alarm type", alarm.alarm(), AlarmTable.CORRUPT);
            }
            case DOWNGRADE -> {
                downgrade.wrapAndApplyHeader(buffer, offset, header);
                requireKnown("downgrade action", downgrade.actionRaw(), DowngradeAction.CANCEL.value());
            }
            case INDEX_CREATE -> {
                indexCreate.wrapAndApplyHeader(buffer, offset, header);
                requireKnown("index format", indexCreate.formatRaw(), LabelFormat.KUBERNETES.value());
            }
            case TOKEN -> {
                token.wrapAndApplyHeader(buffer, offset, header);
                requireKnown("token action", token.actionRaw(), TokenAction.REVOKE.value());
                if (token.action() == TokenAction.REVOKE) {
                    return FeatureLevel.LOGOUT;
                }
            }
            case FOLLOW -> {
                follow.wrapAndApplyHeader(buffer, offset, header);
                requireKnown("follow action", follow.actionRaw(), FollowAction.SERVE.value());
            }
            default -> {} // has no such field
        }
        return type.featureLevel();
    }

    private static void requireKnown(String what, int value, int valueMax) {
        if (value > valueMax) {
            throw unknown(what, value);
        }
    }

    private static UnsupportedVersionException unknown(String what, int value) {
        return new UnsupportedVersionException(
                "a log entry has the unknown " + what + " " + value + ": its lowest possible feature level",
                FeatureLevel.CURRENT + 1L,
                FeatureLevel.CURRENT);
    }
}
