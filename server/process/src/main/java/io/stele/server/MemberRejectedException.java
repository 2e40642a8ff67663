package io.stele.server;

/** The member was removed, or another process uses its ID. A restart does not help: an operator has to act. */
public final class MemberRejectedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    MemberRejectedException(String message) {
        super(message);
    }
}
