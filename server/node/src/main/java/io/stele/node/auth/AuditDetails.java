package io.stele.node.auth;

import io.stele.machine.request.RequestType;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.CompactRequestDecoder;
import io.stele.protocol.codec.FollowRequestDecoder;
import io.stele.protocol.codec.MemberChangeRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MoveLeaderRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.view.BytesView;
import io.stele.protocol.view.RequestHead;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.agrona.DirectBuffer;

/** What the audit log says about a request: its type and its subject. Never a value, password, hash or token. */
public final class AuditDetails {
    /** One more than the audit log prints, so that it marks the cut. */
    private static final int PART_LENGTH_MAX = 257;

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
        AuditDetails details = new AuditDetails(request, offset, limit - offset);
        details.fields.put("request", lowerCase(RequestType.TXN));
        RequestHead head = new RequestHead();
        if (head.wrap(request, offset, limit)) {
            details.parts("key", head.templateId() == PutRequestDecoder.TEMPLATE_ID ? null : "range_end");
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
            case FOLLOW -> {
                FollowRequestDecoder follow = new FollowRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
                action(follow.action(), follow.actionRaw());
            }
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
                action(change.operation(), change.operationRaw());
                memberId(change.memberId());
                parts("name", "peer_urls");
            }
            case ALARM -> {
                AlarmRequestDecoder alarm = new AlarmRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
                action(alarm.action(), alarm.actionRaw());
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

    /** An action that this version does not know is recorded by its number. */
    private void action(Enum<?> action, int number) {
        boolean isKnown = !Set.of("NULL_VAL", "SBE_UNKNOWN").contains(action.name());
        fields.put("action", isKnown ? lowerCase(action) : Integer.toString(number));
    }

    private void memberId(long id) {
        fields.put("member_id", id == 0 ? "" : Long.toHexString(id));
    }

    /** Records the leading variable parts under these names; null skips one. */
    private void parts(String... names) {
        RequestHead head = new RequestHead();
        BytesView part = new BytesView();
        head.wrap(buffer, offset, limit);
        for (int i = 0; i < names.length && head.nextField(part); i++) {
            if (names[i] != null) {
                int length = Math.min(part.length(), PART_LENGTH_MAX);
                fields.put(names[i], buffer.getStringWithoutLengthUtf8(part.offset(), length));
            }
        }
    }

    private static String named(List<String> names, int code) {
        return code < names.size() ? names.get(code) : Integer.toString(code);
    }

    private static String lowerCase(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
