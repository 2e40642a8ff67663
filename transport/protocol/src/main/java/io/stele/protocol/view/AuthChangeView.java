package io.stele.protocol.view;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.AuthFlagsDecoder;
import io.stele.protocol.codec.PermissionType;

/** An {@code AuthChangeRequest}. */
public final class AuthChangeView {
    private final AuthChangeRequestDecoder request = new AuthChangeRequestDecoder();
    private final BytesView name = new BytesView();
    private final BytesView role = new BytesView();
    private final BytesView passwordHash = new BytesView();
    private final BytesView key = new BytesView();
    private final BytesView rangeEnd = new BytesView();

    public AuthChangeView wrap(MessageSequence message) {
        message.decode(request);
        name.wrapSkipped(message.buffer(), request.skipName(), request.limit());
        role.wrapSkipped(message.buffer(), request.skipRole(), request.limit());
        passwordHash.wrapSkipped(message.buffer(), request.skipPasswordHash(), request.limit());
        key.wrapSkipped(message.buffer(), request.skipKey(), request.limit());
        rangeEnd.wrapSkipped(message.buffer(), request.skipRangeEnd(), request.limit());
        return this;
    }

    public long correlationId() {
        return request.correlationId();
    }

    public AuthChange change() {
        return request.change();
    }

    public PermissionType permission() {
        return request.permission();
    }

    public AuthFlagsDecoder flags() {
        return request.flags();
    }

    public BytesView name() {
        return name;
    }

    public BytesView role() {
        return role;
    }

    public BytesView passwordHash() {
        return passwordHash;
    }

    public BytesView key() {
        return key;
    }

    public BytesView rangeEnd() {
        return rangeEnd;
    }
}
