package io.stele.machine.auth;

import io.stele.machine.record.Bytes;
import io.stele.transport.ApiError;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.AuthChange;
import io.stele.transport.codec.AuthChangeRequestDecoder;
import io.stele.transport.codec.PermissionType;
import org.agrona.DirectBuffer;

/** Validates a change of users and roles without reading the state. */
public final class AuthCheck {
    /** A bcrypt hash has 60 bytes. */
    private static final int PASSWORD_HASH_LENGTH_MAX = 256;

    private final int nameLengthMax;
    private final AuthChangeRequestDecoder request = new AuthChangeRequestDecoder();

    public AuthCheck(int nameLengthMax) {
        this.nameLengthMax = nameLengthMax;
    }

    /** Validates an AuthChangeRequest; returns the error, or null. */
    public ApiError check(MessageSequence sequence) {
        DirectBuffer buffer = sequence.buffer();
        request.wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        AuthChange change = request.change();
        PermissionType permission = request.permission();
        int nameLength = request.nameLength();
        request.skipName();
        int roleLength = request.roleLength();
        request.skipRole();
        int hashLength = request.passwordHashLength();
        request.skipPasswordHash();
        int keyAt = request.limit() + AuthChangeRequestDecoder.keyHeaderLength();
        int keyLength = request.keyLength();
        request.skipKey();
        int endAt = request.limit() + AuthChangeRequestDecoder.rangeEndHeaderLength();
        int endLength = request.rangeEndLength();
        boolean tooLong = nameLength > nameLengthMax || roleLength > nameLengthMax;
        if (tooLong || Math.max(keyLength, endLength) > nameLengthMax || hashLength > PASSWORD_HASH_LENGTH_MAX) {
            return ApiError.REQUEST_TOO_LARGE;
        }
        return switch (change) {
            case NULL_VAL, SBE_UNKNOWN -> ApiError.UNIMPLEMENTED;
            case USER_ADD -> nameLength == 0 ? ApiError.USER_NAME_EMPTY : null;
            case ROLE_ADD -> nameLength == 0 ? ApiError.ROLE_NAME_EMPTY : null;
            case ROLE_GRANT -> {
                if (permission == PermissionType.NULL_VAL || permission == PermissionType.SBE_UNKNOWN) {
                    yield ApiError.PERMISSION_NOT_GIVEN;
                }
                yield isRange(buffer, keyAt, keyLength, endAt, endLength) ? null : ApiError.INVALID_AUTH_MANAGEMENT;
            }
            case ENABLE, DISABLE, USER_DELETE, USER_PASSWORD, USER_GRANT, USER_REVOKE, ROLE_DELETE, ROLE_REVOKE -> null;
        };
    }

    /** Whether this is a single key or a non-empty range. An end of one zero byte means unbounded. */
    private static boolean isRange(DirectBuffer buffer, int keyAt, int keyLength, int endAt, int endLength) {
        if (keyLength == 0) {
            return false;
        }
        return endLength == 0
                || (endLength == 1 && buffer.getByte(endAt) == 0)
                || Bytes.compare(buffer, keyAt, keyLength, buffer, endAt, endLength) < 0;
    }
}
