package io.stele.machine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.auth.PrincipalEntry;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.request.Effect;
import io.stele.machine.request.RequestType;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.transport.MalformedMessageException;
import io.stele.transport.MessageSequence;
import io.stele.transport.RequestFrame;
import io.stele.transport.codec.AlarmRequestDecoder;
import io.stele.transport.codec.AuthChange;
import io.stele.transport.codec.AuthChangeRequestDecoder;
import io.stele.transport.codec.DowngradeRequestDecoder;
import io.stele.transport.codec.FeatureLevelRequestDecoder;
import io.stele.transport.codec.IndexCreateRequestDecoder;
import io.stele.transport.codec.LabelFormat;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.PermissionType;
import io.stele.transport.codec.RangeRequestDecoder;
import io.stele.transport.codec.SortOrder;
import io.stele.transport.codec.SortTarget;
import io.stele.transport.codec.TokenAction;
import io.stele.transport.codec.TokenRequestDecoder;
import java.util.Locale;
import org.agrona.DirectBuffer;

/**
 * The feature level that a member needs to apply a log entry. Skipping an entry would make members diverge, so anything
 * that this build does not know counts as a level above its own. Every request that passes validation is known.
 */
public final class EntryLevel {
    /** The first byte of a membership change. */
    private static final int MEMBERSHIP_VERSION = 1;

    private EntryLevel() {}

    /**
     * Returns the level that the entry needs. Allocates only for a membership change.
     *
     * @throws UnsupportedVersionException if it is above {@code supportedLevel}
     */
    public static int require(byte entryType, DirectBuffer buffer, int offset, int length, int supportedLevel) {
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
        requireKnown("membership format", uint8(buffer, offset), MEMBERSHIP_VERSION);
        return MemberTable.marksAutoPromotion(buffer, offset, length) ? FeatureLevel.AUTO_PROMOTION : FeatureLevel.BASE;
    }

    private static int command(DirectBuffer buffer, int offset, int length) {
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

    /** The level of the row, after checking the enum fields that select what the message does. */
    private static int message(RequestType type, DirectBuffer buffer, int offset) {
        int body = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        if (type == RequestType.FEATURE_LEVEL) {
            // Proposed at the old level, but only a member of the new one can apply it.
            int level =
                    buffer.getShort(body + FeatureLevelRequestDecoder.levelEncodingOffset(), LITTLE_ENDIAN) & 0xFFFF;
            return Math.max(FeatureLevel.AUTH, level);
        }
        for (EnumField field : EnumField.ALL) {
            if (field.type == type) {
                requireKnown(field.label, uint8(buffer, body + field.offset), field.valueMax);
            }
        }
        // Other changes ignore the permission, and may carry any value there.
        if (type == RequestType.AUTH_CHANGE
                && uint8(buffer, body + EnumField.AUTH_CHANGE.offset) == AuthChange.ROLE_GRANT.value()) {
            int permission = uint8(buffer, body + AuthChangeRequestDecoder.permissionEncodingOffset());
            requireKnown("permission type", permission, PermissionType.READWRITE.value());
        }
        return type.featureLevel();
    }

    private static int uint8(DirectBuffer buffer, int offset) {
        return buffer.getByte(offset) & 0xFF;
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

    /** Comparisons are not listed: etcd defines the outcome of their unknown values. */
    private enum EnumField {
        SORT_ORDER(RequestType.RANGE, RangeRequestDecoder.sortOrderEncodingOffset(), SortOrder.DESCEND.value()),
        SORT_TARGET(RequestType.RANGE, RangeRequestDecoder.sortTargetEncodingOffset(), SortTarget.VALUE.value()),
        AUTH_CHANGE(
                RequestType.AUTH_CHANGE,
                AuthChangeRequestDecoder.changeEncodingOffset(),
                AuthChange.ROLE_REVOKE.value()),
        ALARM_ACTION(RequestType.ALARM, AlarmRequestDecoder.actionEncodingOffset(), RequestCheck.ACTION_MAX),
        ALARM_TYPE(RequestType.ALARM, AlarmRequestDecoder.alarmEncodingOffset(), AlarmTable.CORRUPT),
        DOWNGRADE_ACTION(
                RequestType.DOWNGRADE, DowngradeRequestDecoder.actionEncodingOffset(), RequestCheck.ACTION_MAX),
        INDEX_FORMAT(
                RequestType.INDEX_CREATE,
                IndexCreateRequestDecoder.formatEncodingOffset(),
                LabelFormat.KUBERNETES.value()),
        TOKEN_ACTION(RequestType.TOKEN, TokenRequestDecoder.actionEncodingOffset(), TokenAction.EXPIRE.value());

        private static final EnumField[] ALL = values();

        private final String label = name().toLowerCase(Locale.ROOT).replace('_', ' ');
        private final RequestType type;
        private final int offset;
        private final int valueMax;

        EnumField(RequestType type, int offset, int valueMax) {
            this.type = type;
            this.offset = offset;
            this.valueMax = valueMax;
        }
    }
}
