package io.stele.machine.auth;

import io.stele.machine.record.Bytes;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.view.AuthChangeView;
import io.stele.protocol.view.BytesView;

/** Validates a change of users and roles without reading the state. */
public final class AuthCheck {
    /** A bcrypt hash has 60 bytes. */
    private static final int PASSWORD_HASH_LENGTH_MAX = 256;

    private final int nameLengthMax;
    private final AuthChangeView request = new AuthChangeView();

    public AuthCheck(int nameLengthMax) {
        this.nameLengthMax = nameLengthMax;
    }

    /** Validates an AuthChangeRequest; returns the error, or null. */
    public ApiError check(MessageSequence sequence) {
        request.wrap(sequence);
        PermissionType permission = request.permission();
        int longestName = Math.max(request.name().length(), request.role().length());
        int longestKey = Math.max(request.key().length(), request.rangeEnd().length());
        if (Math.max(longestName, longestKey) > nameLengthMax
                || request.passwordHash().length() > PASSWORD_HASH_LENGTH_MAX) {
            return ApiError.REQUEST_TOO_LARGE;
        }
        return switch (request.change()) {
            case NULL_VAL, SBE_UNKNOWN -> ApiError.UNIMPLEMENTED;
            case USER_ADD -> request.name().isEmpty() ? ApiError.USER_NAME_EMPTY : null;
            case ROLE_ADD -> request.name().isEmpty() ? ApiError.ROLE_NAME_EMPTY : null;
            case ROLE_GRANT -> {
                if (permission == PermissionType.NULL_VAL || permission == PermissionType.SBE_UNKNOWN) {
                    yield ApiError.PERMISSION_NOT_GIVEN;
                }
                yield isRange(request.key(), request.rangeEnd()) ? null : ApiError.INVALID_AUTH_MANAGEMENT;
            }
            case ENABLE, DISABLE, USER_DELETE, USER_PASSWORD, USER_GRANT, USER_REVOKE, ROLE_DELETE, ROLE_REVOKE -> null;
        };
    }

    /** Whether this is a single key or a non-empty range. An end of one zero byte means unbounded. */
    private static boolean isRange(BytesView key, BytesView end) {
        if (key.isEmpty()) {
            return false;
        }
        return end.isEmpty()
                || (end.length() == 1 && end.buffer().getByte(end.offset()) == 0)
                || Bytes.compare(key.buffer(), key.offset(), key.length(), end.buffer(), end.offset(), end.length())
                        < 0;
    }
}
