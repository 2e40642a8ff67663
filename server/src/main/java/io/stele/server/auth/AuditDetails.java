package io.stele.server.auth;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.request.RequestType;
import io.stele.transport.codec.AlarmRequestDecoder;
import io.stele.transport.codec.AuthChange;
import io.stele.transport.codec.AuthChangeRequestDecoder;
import io.stele.transport.codec.CompactRequestDecoder;
import io.stele.transport.codec.MemberChangeRequestDecoder;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.MoveLeaderRequestDecoder;
import io.stele.transport.codec.PutRequestDecoder;
import io.stele.transport.codec.TxnRequestDecoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.agrona.DirectBuffer;

/** What the audit log says about a request: its type and its subject. Never a value, password, hash or token. */
public final class AuditDetails {
    /** One more than the audit log prints, so that it marks the cut. */
    private static final int PART_LENGTH_MAX = 257;

    private static final List<String> MEMBER_ACTIONS = List.of(
            "0", "add", "add_learner", "promote", "remove", "update", "publish", "add_auto_promoted", "replace");
    private static final List<String> ALARM_ACTIONS = List.of("list", "activate", "disarm");
    private static final List<String> ALARMS = List.of("", "NOSPACE", "CORRUPT");

    private final Map<String, String> fields = new LinkedHashMap<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final DirectBuffer buffer;
    private final int offset;
    private final int limit;

    private AuditDetails(DirectBuffer buffer, int offset, int length) {
        limit = offset + length;
        this.buffer = buffer;
        this.offset = offset;
    }

    /** The request may be cut off behind its fixed fields. */
    public static Map<String, String> of(RequestType type, DirectBuffer request, int offset, int length) {
        AuditDetails details = new AuditDetails(request, offset, length);
        details.describe(type);
        return details.fields;
    }

    /** Names the keys of the first comparison or operation from {@code offset} on. The rest may be cut off. */
    public static Map<String, String> ofTxn(DirectBuffer request, int offset, int limit) {
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        int at = offset;
        while (limit - at >= MessageHeaderDecoder.ENCODED_LENGTH
                && header.wrap(request, at).templateId() == TxnRequestDecoder.TEMPLATE_ID) {
            at += MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
        }
        AuditDetails details = new AuditDetails(request, at, limit - at);
        details.fields.put("request", lowerCase(RequestType.TXN));
        if (limit - at >= MessageHeaderDecoder.ENCODED_LENGTH) {
            details.parts("key", header.templateId() == PutRequestDecoder.TEMPLATE_ID ? null : "range_end");
        }
        return details.fields;
    }

    private void describe(RequestType type) {
        fields.put("request", lowerCase(type));
        switch (type) {
            case AUTHENTICATE -> parts("user");
            case PUT -> parts("key");
            case RANGE, DELETE_RANGE, WATCH_CREATE, ACCESS_CHECK, SELECT, SELECT_WATCH -> parts("key", "range_end");
            case INDEX_CREATE -> parts("name", "prefix");
            case INDEX_DROP -> parts("name");
            case AUTH_CHANGE -> {
                AuthChangeRequestDecoder change =
                        new AuthChangeRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
                fields.put("action", lowerCase(change.change()));
                fields.put(
                        "permission", change.change() == AuthChange.ROLE_GRANT ? lowerCase(change.permission()) : "");
                parts("name", "role", null, "key", "range_end");
            }
            case MEMBER_CHANGE -> {
                MemberChangeRequestDecoder change =
                        new MemberChangeRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
                fields.put("action", named(MEMBER_ACTIONS, change.operation()));
                memberId(change.memberId());
                parts("name", "peer_urls");
            }
            case ALARM -> {
                AlarmRequestDecoder alarm = new AlarmRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
                fields.put("action", named(ALARM_ACTIONS, alarm.action()));
                fields.put("alarm", named(ALARMS, alarm.alarm()));
                memberId(alarm.memberId());
            }
            case MOVE_LEADER ->
                memberId(new MoveLeaderRequestDecoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .targetId());
            case COMPACT -> {
                CompactRequestDecoder compact = new CompactRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
                fields.put("revision", Long.toString(compact.revision()));
            }
            default -> {} // recorded by its type alone
        }
    }

    private void memberId(long id) {
        fields.put("member_id", id == 0 ? "" : Long.toHexString(id));
    }

    /** Records the leading variable parts under these names; null skips one. */
    private void parts(String... names) {
        int at = offset
                + MessageHeaderDecoder.ENCODED_LENGTH
                + header.wrap(buffer, offset).blockLength();
        for (String name : names) {
            if (limit - at < Integer.BYTES) {
                return;
            }
            int length = Math.min(buffer.getInt(at, LITTLE_ENDIAN), limit - at - Integer.BYTES);
            at += Integer.BYTES;
            if (name != null) {
                fields.put(name, buffer.getStringWithoutLengthUtf8(at, Math.min(length, PART_LENGTH_MAX)));
            }
            at += length;
        }
    }

    private static String named(List<String> names, int code) {
        return code < names.size() ? names.get(code) : Integer.toString(code);
    }

    private static String lowerCase(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
