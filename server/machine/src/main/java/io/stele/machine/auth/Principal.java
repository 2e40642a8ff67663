package io.stele.machine.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The authenticated identity behind a request. It travels with the request to the leader and into the log.
 *
 * @param user the user's name; empty unless {@link #isUser}
 * @param authRevision the auth revision at which the credentials were known to be valid
 */
public record Principal(Kind kind, String user, long authRevision) {
    /** A caller without credentials, and every caller while authentication is disabled. */
    public static final Principal ANONYMOUS = new Principal(Kind.ANONYMOUS, "", 0);

    /** A caller with a verified certificate that names no user. It may list the members, and nothing else. */
    public static final Principal CERTIFIED = new Principal(Kind.ANONYMOUS, "", Long.MAX_VALUE);

    /** A member acting on its own behalf. It has every permission. */
    public static final Principal INTERNAL = new Principal(Kind.INTERNAL, "", 0);

    /** A health check, or a member on the peer port. It may read the status and the member list, and count keys. */
    public static final Principal MONITOR = new Principal(Kind.MONITOR, "", 0);

    /** Bytes of the longest user name that can authenticate. */
    public static final int USER_LENGTH_MAX = 1024;

    /** How the identity was established. */
    public enum Kind {
        ANONYMOUS,
        INTERNAL,
        /** By simple token or client certificate. */
        USER,
        /** By JWT. As in etcd, its access to keys ends with the next change of any user or role. */
        JWT_USER,
        MONITOR
    }

    public static Principal user(String name, long authRevision) {
        return new Principal(Kind.USER, name, authRevision);
    }

    /** Whether a user of this name can authenticate. */
    public static boolean isValidName(String name) {
        return !name.isEmpty() && name.getBytes(UTF_8).length <= USER_LENGTH_MAX;
    }

    public boolean isUser() {
        return kind == Kind.USER || kind == Kind.JWT_USER;
    }
}
