package io.stele.machine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.request.RequestType;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.PasswordHash;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestEncoder;
import io.stele.protocol.codec.AuthQuestion;
import io.stele.protocol.codec.AuthReadRequestEncoder;
import io.stele.protocol.codec.AuthenticateRequestEncoder;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.FeatureLevelRequestEncoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.codec.WatchCreateRequestEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes the requests that tests of authentication need. Keys have one character for each byte. */
public final class AuthRequests {
    private AuthRequests() {}

    public static DirectBuffer of(Request request) {
        RequestCodec codec = new RequestCodec();
        int length = codec.encode(request, 1);
        byte[] bytes = new byte[length];
        codec.buffer().getBytes(0, bytes);
        return new UnsafeBuffer(bytes);
    }

    public static DirectBuffer change(AuthChange change, String name, String role) {
        return authChange(change, PermissionType.NULL_VAL, name, role, "", "", "");
    }

    /** USER_ADD or USER_PASSWORD. */
    public static DirectBuffer password(AuthChange change, String name, String password) {
        return authChange(change, PermissionType.NULL_VAL, name, "", PasswordHash.of(password, 4), "", "");
    }

    public static DirectBuffer grant(String role, PermissionType type, String key, String end) {
        return authChange(AuthChange.ROLE_GRANT, type, role, "", "", key, end);
    }

    public static DirectBuffer revoke(String role, String key, String end) {
        return authChange(AuthChange.ROLE_REVOKE, PermissionType.NULL_VAL, role, "", "", key, end);
    }

    public static DirectBuffer read(AuthQuestion question, String name) {
        return with(
                message(AuthReadRequestEncoder.TEMPLATE_ID, AuthReadRequestEncoder.BLOCK_LENGTH, name),
                AuthReadRequestEncoder.questionEncodingOffset(),
                question.value());
    }

    public static DirectBuffer login(String name, String password) {
        return message(AuthenticateRequestEncoder.TEMPLATE_ID, AuthenticateRequestEncoder.BLOCK_LENGTH, name, password);
    }

    public static DirectBuffer watch(String key, String end) {
        return message(WatchCreateRequestEncoder.TEMPLATE_ID, WatchCreateRequestEncoder.BLOCK_LENGTH, key, end);
    }

    public static DirectBuffer level(int level) {
        return with(
                message(FeatureLevelRequestEncoder.TEMPLATE_ID, FeatureLevelRequestEncoder.BLOCK_LENGTH),
                FeatureLevelRequestEncoder.levelEncodingOffset(),
                level);
    }

    /** A request of any type whose fields are zero and whose variable parts are empty. */
    public static UnsafeBuffer blank(RequestType type) {
        UnsafeBuffer padded = message(type.templateId(), 64, "", "", "", "", "", "");
        return new UnsafeBuffer(
                Arrays.copyOf(padded.byteArray(), MessageSequence.measure(padded, 0, padded.capacity())));
    }

    /** Sets the lowest byte of a field. */
    public static UnsafeBuffer with(UnsafeBuffer request, int fieldOffset, int value) {
        request.putByte(MessageHeaderEncoder.ENCODED_LENGTH + fieldOffset, (byte) value);
        return request;
    }

    public static UnsafeBuffer message(int templateId, int blockLength, String... parts) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        new MessageHeaderEncoder()
                .wrap(buffer, 0)
                .blockLength(blockLength)
                .templateId(templateId)
                .schemaId(MessageHeaderEncoder.SCHEMA_ID)
                .version(MessageHeaderEncoder.SCHEMA_VERSION);
        int at = MessageHeaderEncoder.ENCODED_LENGTH + blockLength;
        for (String part : parts) {
            buffer.putInt(at, part.length(), LITTLE_ENDIAN);
            buffer.putBytes(at + Integer.BYTES, part.getBytes(StandardCharsets.ISO_8859_1));
            at += Integer.BYTES + part.length();
        }
        return new UnsafeBuffer(Arrays.copyOf(buffer.byteArray(), at));
    }

    /** The error of a reply; null if it is no ErrorReply. */
    public static ApiError error(DirectBuffer reply) {
        if (RequestFrame.templateId(reply, 0) != ErrorReplyDecoder.TEMPLATE_ID) {
            return null;
        }
        String text = new ErrorReplyDecoder()
                .wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder())
                .text();
        return Arrays.stream(ApiError.values())
                .filter(error -> error.text().equals(text) || text.startsWith(error.text("")))
                .findFirst()
                .orElseThrow(() -> new AssertionError(text));
    }

    /** {@code parts}: name, role, password hash, key and range end. */
    static DirectBuffer authChange(AuthChange change, PermissionType permission, String... parts) {
        UnsafeBuffer request =
                message(AuthChangeRequestEncoder.TEMPLATE_ID, AuthChangeRequestEncoder.BLOCK_LENGTH, parts);
        with(request, AuthChangeRequestEncoder.changeEncodingOffset(), change.value());
        return with(request, AuthChangeRequestEncoder.permissionEncodingOffset(), permission.value());
    }
}
