package io.stele.protocol;

import io.stele.protocol.codec.ErrorCode;

/** The API's errors. Those that etcd has keep its status codes and its exact texts. */
public enum ApiError {
    KEY_NOT_PROVIDED(ErrorCode.INVALID_ARGUMENT, "key is not provided"),
    KEY_NOT_FOUND(ErrorCode.INVALID_ARGUMENT, "key not found"),
    VALUE_PROVIDED(ErrorCode.INVALID_ARGUMENT, "value is provided"),
    LEASE_PROVIDED(ErrorCode.INVALID_ARGUMENT, "lease is provided"),
    TOO_MANY_OPERATIONS(ErrorCode.INVALID_ARGUMENT, "too many operations in txn request"),
    DUPLICATE_KEY(ErrorCode.INVALID_ARGUMENT, "duplicate key given in txn request"),
    INVALID_SORT_OPTION(ErrorCode.INVALID_ARGUMENT, "invalid sort option"),
    REQUEST_TOO_LARGE(ErrorCode.INVALID_ARGUMENT, "request is too large"),
    COMPACTED(ErrorCode.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
    FUTURE_REVISION(ErrorCode.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
    LEASE_TTL_TOO_LARGE(ErrorCode.OUT_OF_RANGE, "too large lease TTL"),
    NO_SPACE(ErrorCode.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
    /** etcd declares RESOURCE_EXHAUSTED, but sends this code. */
    TOO_MANY_REQUESTS(ErrorCode.UNKNOWN, "too many requests"),
    LEASE_NOT_FOUND(ErrorCode.NOT_FOUND, "requested lease not found"),
    LEASE_EXISTS(ErrorCode.FAILED_PRECONDITION, "lease already exists"),
    NOT_LEADER(ErrorCode.FAILED_PRECONDITION, "not leader"),
    NOT_FOR_LEARNER(ErrorCode.FAILED_PRECONDITION, "rpc not supported for learner"),
    MEMBER_URLS_INVALID(ErrorCode.INVALID_ARGUMENT, "given member URLs are invalid"),
    MEMBER_NOT_FOUND(ErrorCode.NOT_FOUND, "member not found"),
    MEMBER_URL_EXISTS(ErrorCode.FAILED_PRECONDITION, "Peer URLs already exists"),
    /** etcd declares FAILED_PRECONDITION, but sends this code. */
    MEMBERS_NOT_STARTED(ErrorCode.UNKNOWN, "re-configuration failed due to not enough started members"),
    MEMBER_NOT_LEARNER(ErrorCode.FAILED_PRECONDITION, "can only promote a learner member"),
    LEARNER_NOT_READY(ErrorCode.FAILED_PRECONDITION, "can only promote a learner member which is in sync with leader"),
    TOO_MANY_LEARNERS(ErrorCode.FAILED_PRECONDITION, "too many learner members in cluster"),
    BAD_LEADER_TRANSFEREE(ErrorCode.FAILED_PRECONDITION, "bad leader transferee"),
    /** etcd assigns it no code. */
    TIMEOUT_LEADER_TRANSFER(ErrorCode.UNKNOWN, "request timed out, leader transfer took too long"),
    USER_NAME_EMPTY(ErrorCode.INVALID_ARGUMENT, "user name is empty"),
    ROLE_NAME_EMPTY(ErrorCode.INVALID_ARGUMENT, "role name is empty"),
    USER_EXISTS(ErrorCode.FAILED_PRECONDITION, "user name already exists"),
    USER_NOT_FOUND(ErrorCode.FAILED_PRECONDITION, "user name not found"),
    ROLE_EXISTS(ErrorCode.FAILED_PRECONDITION, "role name already exists"),
    ROLE_NOT_FOUND(ErrorCode.FAILED_PRECONDITION, "role name not found"),
    ROLE_NOT_GRANTED(ErrorCode.FAILED_PRECONDITION, "role is not granted to the user"),
    PERMISSION_NOT_GIVEN(ErrorCode.INVALID_ARGUMENT, "permission not given"),
    PERMISSION_NOT_GRANTED(ErrorCode.FAILED_PRECONDITION, "permission is not granted to the role"),
    INVALID_AUTH_MANAGEMENT(ErrorCode.INVALID_ARGUMENT, "invalid auth management"),
    ROOT_USER_MISSING(ErrorCode.FAILED_PRECONDITION, "root user does not exist"),
    ROOT_ROLE_MISSING(ErrorCode.FAILED_PRECONDITION, "root user does not have root role"),
    AUTH_NOT_ENABLED(ErrorCode.FAILED_PRECONDITION, "authentication is not enabled"),
    /** The result of an {@code auth enable} log entry at feature level 1. Sessions store this text: keep it. */
    AUTH_NOT_ENFORCED(
            ErrorCode.UNIMPLEMENTED,
            Prefix.STELE_AS_ETCD,
            "authentication cannot be enabled: users and roles are kept, but this version does not check requests"),
    /** Stele's own: etcd always listens for peers. */
    NO_PEER_PORT(
            ErrorCode.FAILED_PRECONDITION,
            Prefix.STELE_AS_ETCD,
            "this member has no peer listener: restart it with --listen-peer-urls, then run member update"),
    /** Stele's own: a new member would look for its peers at their listed URLs, where their originals may run. */
    NOT_AT_LISTED_URL(
            ErrorCode.FAILED_PRECONDITION,
            Prefix.STELE_AS_ETCD,
            "members do not run at their listed peer URLs: run member update for them before adding a member"),
    /** Stele's own: the members that are added to a copy would find its original's learners. */
    LEARNER_NOT_MOVED(
            ErrorCode.FAILED_PRECONDITION,
            Prefix.STELE_AS_ETCD,
            "a learner has not reached this member at its new address: remove it, or start it with --moved-members"),
    PERMISSION_DENIED(ErrorCode.PERMISSION_DENIED, "permission denied"),
    INVALID_AUTH_TOKEN(ErrorCode.UNAUTHENTICATED, "invalid auth token"),
    NO_LEADER(ErrorCode.UNAVAILABLE, "no leader"),
    LEADER_CHANGED(ErrorCode.UNAVAILABLE, "leader changed"),
    STOPPED(ErrorCode.UNAVAILABLE, "server stopped"),
    TIMEOUT(ErrorCode.UNAVAILABLE, "request timed out"),
    TIMEOUT_LEADER_LOST(ErrorCode.UNAVAILABLE, "request timed out, possibly due to previous leader failure"),
    TIMEOUT_CONNECTION_LOST(ErrorCode.UNAVAILABLE, "request timed out, possibly due to connection lost"),
    UNHEALTHY(ErrorCode.UNAVAILABLE, "unhealthy cluster"),
    CORRUPT(ErrorCode.DATA_LOSS, "corrupt cluster"),
    DOWNGRADE_VERSION_FORMAT(ErrorCode.INVALID_ARGUMENT, "wrong downgrade target version format"),
    DOWNGRADE_VERSION_INVALID(ErrorCode.INVALID_ARGUMENT, "invalid downgrade target version"),
    DOWNGRADE_IN_PROGRESS(ErrorCode.FAILED_PRECONDITION, "cluster has a downgrade job in progress"),
    /** These three are Stele's own: etcd has no sessions for writes. */
    SESSION_NOT_FOUND(ErrorCode.ABORTED, Prefix.STELE_AS_ETCD, "session for writes exactly once not found"),
    SEQUENCE_OVERTAKEN(ErrorCode.ABORTED, Prefix.STELE_AS_ETCD, "sequence of the session is over"),
    REPLY_LOST(
            ErrorCode.ABORTED, Prefix.STELE_AS_ETCD, "carried out before, but the reply was too long to be remembered"),
    /** The timeout of a request that has had no effect: it found no leader, or its caller's deadline has passed. */
    NOT_PROPOSED(ErrorCode.DEADLINE_EXCEEDED, Prefix.GO, "context deadline exceeded"),
    CANCELLED(ErrorCode.CANCELLED, "request canceled"),
    UNIMPLEMENTED(ErrorCode.UNIMPLEMENTED, "unknown method"),
    AUTH_FAILED(ErrorCode.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"),
    AUTH_OLD_REVISION(ErrorCode.INVALID_ARGUMENT, "revision of auth store is old"),
    NO_PASSWORD_USER(
            ErrorCode.UNKNOWN, Prefix.ETCD_AUTH, "authentication failed, password was given for no password user"),
    JWT_VERIFY_ONLY(ErrorCode.UNKNOWN, Prefix.ETCD_AUTH, "token signing attempted with verify-only key"),
    JWT_NOT_REVOCABLE(ErrorCode.FAILED_PRECONDITION, Prefix.STELE, "a JWT cannot be revoked"),

    LOGIN_THROTTLED(
            ErrorCode.RESOURCE_EXHAUSTED, Prefix.STELE, "too many failed logins from this address; retry later"),
    /** Only for a request whose caller has told its deadline. */
    OVERLOADED(
            ErrorCode.RESOURCE_EXHAUSTED,
            Prefix.STELE,
            "the member is overloaded, and would not have finished the request before its deadline"),
    /** Its reply has the flag {@code learner}, on which a client goes to another member. */
    REPLICA_BEHIND(
            ErrorCode.UNAVAILABLE,
            Prefix.STELE,
            "this replica is behind or cut off, and serves only serializable reads"),
    /** Its reply has the flags {@code learner} and {@code succeeded}. */
    FOLLOWS_ETCD(
            ErrorCode.UNAVAILABLE,
            Prefix.STELE,
            "this cluster follows etcd, and serves no clients until 'stele migrate take-over' has run"),
    /** Its reply has the flag {@code learner}. */
    DECLARED_LOST(
            ErrorCode.UNAVAILABLE,
            Prefix.STELE,
            "this member was declared lost by a recovery or a restore, and serves no clients"),
    /** These three refuse a {@code FollowRequest}. */
    FOLLOW_OUT_OF_ORDER(ErrorCode.ABORTED, Prefix.STELE, "the cluster is at another revision than the request expects"),
    FOLLOW_DIVERGED(ErrorCode.DATA_LOSS, Prefix.STELE, "etcd's next revision does not fit this cluster's keys"),
    FOLLOW_INVALID(
            ErrorCode.INVALID_ARGUMENT, Prefix.STELE, "a key, value, user or role from etcd is too long or malformed"),
    /** The member's budget has no room for a watch now. Clients try again. */
    TOO_MANY_WATCHES(ErrorCode.RESOURCE_EXHAUSTED, Prefix.STELE, "too many watches on this member"),
    /** Sent with a detail that names the members to upgrade. */
    FEATURE_LEVEL_TOO_LOW(
            ErrorCode.FAILED_PRECONDITION, Prefix.STELE, "the cluster's feature level is too low for this request"),
    NOT_A_STANDBY(
            ErrorCode.FAILED_PRECONDITION,
            Prefix.STELE,
            "can only promote a read replica that is a standby; this one lacks the cluster's keys, or has not run"
                    + " release 0.11.0 or later yet"),
    MEMBER_NOT_VOTER(ErrorCode.FAILED_PRECONDITION, Prefix.STELE, "can only demote a voter"),
    ONLY_VOTER(
            ErrorCode.FAILED_PRECONDITION, Prefix.STELE, "cannot demote the only voter; promote another member first"),
    DEMOTION_COSTS_QUORUM(
            ErrorCode.FAILED_PRECONDITION,
            Prefix.STELE,
            "without this voter, too few would serve for a quorum; start the others, or promote a standby first"),
    NOT_ON_PEER_PORT(ErrorCode.PERMISSION_DENIED, Prefix.STELE, "this is a peer port; send requests to a client URL"),
    DOWNGRADE_UNSUPPORTED(
            ErrorCode.UNIMPLEMENTED,
            Prefix.STELE,
            "downgrade is not supported; to keep a rollback possible, upgrade with --feature-level-max"),
    INDEX_FORMAT_UNKNOWN(ErrorCode.INVALID_ARGUMENT, Prefix.STELE, "invalid index definition: unknown format"),
    /** This one and the following are sent with a detail that names the cause. */
    RESPONSE_ABORTED(ErrorCode.UNAVAILABLE, Prefix.STELE, "the response was aborted"),
    SELECTOR_INVALID(ErrorCode.INVALID_ARGUMENT, Prefix.STELE, "invalid label selector"),
    INDEX_INVALID(ErrorCode.INVALID_ARGUMENT, Prefix.STELE, "invalid index definition"),
    INDEX_EXISTS(ErrorCode.ALREADY_EXISTS, Prefix.STELE, "index already exists"),
    INDEX_OVERLAPS(ErrorCode.FAILED_PRECONDITION, Prefix.STELE, "the prefix overlaps that of another index"),
    TOO_MANY_INDEXES(ErrorCode.FAILED_PRECONDITION, Prefix.STELE, "too many indexes"),
    INDEX_NOT_FOUND(ErrorCode.NOT_FOUND, Prefix.STELE, "index not found"),
    RANGE_NOT_INDEXED(ErrorCode.FAILED_PRECONDITION, Prefix.STELE, "no index covers the key range"),
    /** The reason of a cancelled selector watch. */
    INDEX_DROPPED(ErrorCode.FAILED_PRECONDITION, Prefix.STELE, "the index was dropped");

    private final ErrorCode code;
    private final String text;
    private final boolean isFromEtcd;

    ApiError(ErrorCode code, String text) {
        this(code, Prefix.ETCD, text);
    }

    ApiError(ErrorCode code, Prefix prefix, String text) {
        this.code = code;
        this.text = prefix.text + text;
        isFromEtcd = prefix != Prefix.STELE && prefix != Prefix.STELE_AS_ETCD;
    }

    /** Says whose error it is. */
    private enum Prefix {
        ETCD("etcdserver: "),
        ETCD_AUTH("auth: "),
        GO(""),
        STELE("stele: "),
        /** Stele's own errors of the first releases. */
        STELE_AS_ETCD("etcdserver: ");

        private final String text;

        Prefix(String text) {
            this.text = text;
        }
    }

    /** Whether the text is etcd's, and so identifies the error. */
    boolean isFromEtcd() {
        return isFromEtcd;
    }

    public ErrorCode code() {
        return code;
    }

    public String text() {
        return text;
    }

    /** The text followed by a detail. Not for etcd's errors, which clients compare literally. */
    public String text(String detail) {
        return text + ": " + detail;
    }

    /** Whether a client that has a password should authenticate again and retry after an error with this text. */
    public static boolean needsNewToken(String errorText) {
        ApiError error = ErrorTexts.etcdError(errorText);
        return error == INVALID_AUTH_TOKEN || error == AUTH_OLD_REVISION || error == USER_NAME_EMPTY;
    }

    /** Whether this member has refused the request without any effect, and its client should go to another. */
    public boolean sendsClientAway() {
        return this == REPLICA_BEHIND || this == FOLLOWS_ETCD || this == DECLARED_LOST;
    }

    /** Whether the request may have been applied, or may still be. */
    public boolean leavesOutcomeOpen() {
        return this == TIMEOUT
                || this == RESPONSE_ABORTED
                || this == TIMEOUT_LEADER_LOST
                || this == TIMEOUT_CONNECTION_LOST
                || this == TIMEOUT_LEADER_TRANSFER;
    }
}
