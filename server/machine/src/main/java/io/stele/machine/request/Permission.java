package io.stele.machine.request;

/** What a principal needs for a request while authentication is enabled. The root role satisfies all but INTERNAL. */
public enum Permission {
    /** No credentials; invalid ones are ignored. */
    PUBLIC,
    /** Any authenticated user. */
    USER,
    /** Any authenticated user, a health check, or a member on the peer port. */
    USER_OR_MONITOR,
    ROOT,
    /** Only a member itself. */
    INTERNAL,
    /** Read or write permission for every key range named, in both branches of every nested transaction. */
    KEYS,
    /** Read permission for the watched range. */
    WATCH,
    /** Write permission for every key attached to the lease. */
    LEASE_REVOKE,
    /** Write permission for every key attached to the lease. */
    LEASE_KEEP_ALIVE,
    /** Any user; to list the attached keys, read permission for all of them. */
    LEASE_TIME_TO_LIVE,
    /** Any user may list alarms; root may change them. */
    ALARM,
    /** The status is public; a user may read its own record and its own roles; the rest needs root. */
    AUTH_READ,
    /** The permission that the request names. */
    ACCESS_CHECK
}
