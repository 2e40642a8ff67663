package io.stele.machine.request;

import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AccessCheckRequestDecoder;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.AuthReadRequestDecoder;
import io.stele.protocol.codec.AuthenticateRequestDecoder;
import io.stele.protocol.codec.CancelRequestDecoder;
import io.stele.protocol.codec.CloseSessionRequestDecoder;
import io.stele.protocol.codec.CompactRequestDecoder;
import io.stele.protocol.codec.DefragmentRequestDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.DiagnosticsRequestDecoder;
import io.stele.protocol.codec.DiskSizeRequestDecoder;
import io.stele.protocol.codec.DowngradeRequestDecoder;
import io.stele.protocol.codec.FeatureLevelRequestDecoder;
import io.stele.protocol.codec.FollowRequestDecoder;
import io.stele.protocol.codec.HashKvRequestDecoder;
import io.stele.protocol.codec.IndexBuildRequestDecoder;
import io.stele.protocol.codec.IndexCreateRequestDecoder;
import io.stele.protocol.codec.IndexDropRequestDecoder;
import io.stele.protocol.codec.IndexListRequestDecoder;
import io.stele.protocol.codec.IndexPurgeRequestDecoder;
import io.stele.protocol.codec.LeaseCheckpointRequestDecoder;
import io.stele.protocol.codec.LeaseExpireRequestDecoder;
import io.stele.protocol.codec.LeaseGrantRequestDecoder;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.LeaseLeasesRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.protocol.codec.LineageRequestDecoder;
import io.stele.protocol.codec.MemberChangeRequestDecoder;
import io.stele.protocol.codec.MemberListRequestDecoder;
import io.stele.protocol.codec.MetricsRequestDecoder;
import io.stele.protocol.codec.MoveLeaderRequestDecoder;
import io.stele.protocol.codec.OpenSessionRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.RevisionJumpRequestDecoder;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.protocol.codec.SelectWatchRequestDecoder;
import io.stele.protocol.codec.SessionExpireRequestDecoder;
import io.stele.protocol.codec.SnapshotRequestDecoder;
import io.stele.protocol.codec.StatusRequestDecoder;
import io.stele.protocol.codec.StopQueueRequestDecoder;
import io.stele.protocol.codec.TokenRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.protocol.codec.WatchCancelRequestDecoder;
import io.stele.protocol.codec.WatchCreateRequestDecoder;
import io.stele.protocol.codec.WatchProgressRequestDecoder;
import org.agrona.DirectBuffer;

/**
 * The request table: one row for each request type, whichever protocol carried it. No row or column has a default. A
 * request in the schema without a row fails a test, and a row that {@code Handlers} or {@code StateMachine} does not
 * list fails the build.
 *
 * <p>A new request needs:
 *
 * <ol>
 *   <li>Its messages in {@code client-messages.xml}.
 *   <li>A row. A test fails without one, or if the quota cost contradicts the effect.
 *   <li>A case in both {@code Handlers.execute} and {@code Commands.execute}, or the build fails. A write runs in the
 *       state machine and anything else in {@code Handlers}; a read of replicated state also needs a case in {@code
 *       Reads.read}.
 *   <li>A call in each front end and client that offers it.
 * </ol>
 */
public enum RequestType {
    PUT(
            PutRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.PROPOSE,
            Availability.VOTERS,
            Validator.OPERATION,
            Permission.KEYS,
            Effect.ADDS,
            QuotaCost.KEY_VALUE),
    RANGE(
            RangeRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.BY_RANGE_FLAGS,
            Availability.STALE_READS,
            Validator.OPERATION,
            Permission.KEYS,
            Effect.NONE,
            QuotaCost.NONE),
    DELETE_RANGE(
            DeleteRangeRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.PROPOSE,
            Availability.VOTERS,
            Validator.OPERATION,
            Permission.KEYS,
            Effect.DELETES_RANGE,
            QuotaCost.NONE),
    TXN(
            TxnRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.BY_TXN_OPERATIONS,
            Availability.VOTERS,
            Validator.TXN,
            Permission.KEYS,
            Effect.BY_OPERATIONS,
            QuotaCost.BY_OPERATIONS),
    COMPACT(
            CompactRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.PROPOSE,
            Availability.VOTERS,
            Validator.LENGTH_ONLY,
            Permission.ROOT,
            Effect.COMPACTS,
            QuotaCost.NONE),
    CANCEL(
            CancelRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.ALWAYS,
            Validator.NONE,
            Permission.PUBLIC,
            Effect.NONE,
            QuotaCost.NONE),
    OPEN_SESSION(
            OpenSessionRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.PROPOSE,
            Availability.VOTERS,
            Validator.LENGTH_ONLY,
            Permission.USER,
            Effect.SMALL_RECORD,
            QuotaCost.EXEMPT),
    CLOSE_SESSION(
            CloseSessionRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.PROPOSE,
            Availability.VOTERS,
            Validator.LENGTH_ONLY,
            Permission.USER,
            Effect.BOOKKEEPING,
            QuotaCost.NONE),
    LEASE_GRANT(
            LeaseGrantRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.PROPOSE,
            Availability.VOTERS,
            Validator.LEASE_GRANT,
            Permission.USER,
            Effect.ADDS,
            QuotaCost.LEASE),
    LEASE_REVOKE(
            LeaseRevokeRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.PROPOSE,
            Availability.VOTERS,
            Validator.LENGTH_ONLY,
            Permission.LEASE_REVOKE,
            Effect.REVOKES_LEASE,
            QuotaCost.NONE),
    LEASE_KEEP_ALIVE(
            LeaseKeepAliveRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LEADER_READ_INDEX,
            Availability.VOTERS,
            Validator.NONE,
            Permission.LEASE_KEEP_ALIVE,
            Effect.NONE,
            QuotaCost.NONE),
    LEASE_TIME_TO_LIVE(
            LeaseTimeToLiveRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LEADER_READ_INDEX,
            Availability.VOTERS,
            Validator.NONE,
            Permission.LEASE_TIME_TO_LIVE,
            Effect.NONE,
            QuotaCost.NONE),
    /** The scan itself requires read permission for the keys of each lease, slice by slice. */
    LEASE_LEASES(
            LeaseLeasesRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.VOTERS,
            Validator.LENGTH_ONLY,
            Permission.USER,
            Effect.NONE,
            QuotaCost.NONE),
    LEASE_EXPIRE(
            LeaseExpireRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.PROPOSE,
            Availability.INTERNAL,
            Validator.NONE,
            Permission.INTERNAL,
            Effect.EXPIRES_LEASE,
            QuotaCost.NONE),
    LEASE_CHECKPOINT(
            LeaseCheckpointRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.PROPOSE,
            Availability.INTERNAL,
            Validator.NONE,
            Permission.INTERNAL,
            Effect.BOOKKEEPING,
            QuotaCost.NONE),
    WATCH_CREATE(
            WatchCreateRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.VOTERS,
            Validator.NONE,
            Permission.WATCH,
            Effect.NONE,
            QuotaCost.NONE),
    WATCH_CANCEL(
            WatchCancelRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.VOTERS,
            Validator.NONE,
            Permission.PUBLIC,
            Effect.NONE,
            QuotaCost.NONE),
    WATCH_PROGRESS(
            WatchProgressRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.VOTERS,
            Validator.NONE,
            Permission.PUBLIC,
            Effect.NONE,
            QuotaCost.NONE),
    AUTH_CHANGE(
            AuthChangeRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.PROPOSE,
            Availability.VOTERS,
            Validator.AUTH_CHANGE,
            Permission.ROOT,
            Effect.CHANGES_AUTH,
            QuotaCost.EXEMPT),
    AUTH_READ(
            AuthReadRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.READ_INDEX,
            Availability.VOTERS,
            Validator.LENGTH_ONLY,
            Permission.AUTH_READ,
            Effect.NONE,
            QuotaCost.NONE),
    MEMBER_LIST(
            MemberListRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.BY_MEMBER_LIST_FLAG,
            Availability.DISCOVERY,
            Validator.NONE,
            Permission.USER_OR_MONITOR,
            Effect.NONE,
            QuotaCost.NONE),
    MEMBER_CHANGE(
            MemberChangeRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.RECONFIGURE,
            Availability.REPAIR,
            Validator.NONE,
            Permission.ROOT,
            Effect.NONE,
            QuotaCost.EXEMPT),
    MOVE_LEADER(
            MoveLeaderRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.REPAIR,
            Validator.NONE,
            Permission.ROOT,
            Effect.NONE,
            QuotaCost.NONE),
    ALARM(
            AlarmRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.BY_ALARM_ACTION,
            Availability.REPAIR,
            Validator.ALARM,
            Permission.ALARM,
            Effect.SMALL_RECORD,
            QuotaCost.EXEMPT),
    STATUS(
            StatusRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.ALWAYS_ON_ANY_PORT,
            Validator.NONE,
            Permission.USER_OR_MONITOR,
            Effect.NONE,
            QuotaCost.NONE),
    METRICS(
            MetricsRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.ALWAYS,
            Validator.NONE,
            Permission.PUBLIC,
            Effect.NONE,
            QuotaCost.NONE),
    SNAPSHOT(
            SnapshotRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.MEMBERS,
            Validator.NONE,
            Permission.ROOT,
            Effect.NONE,
            QuotaCost.NONE),
    HASH_KV(
            HashKvRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.VOTERS,
            Validator.NONE,
            Permission.ROOT,
            Effect.NONE,
            QuotaCost.NONE),
    DEFRAGMENT(
            DefragmentRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.VOTERS,
            Validator.NONE,
            Permission.ROOT,
            Effect.NONE,
            QuotaCost.NONE),
    DOWNGRADE(
            DowngradeRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.BY_DOWNGRADE_ACTION,
            Availability.VOTERS,
            Validator.DOWNGRADE,
            Permission.ROOT,
            Effect.SMALL_RECORD,
            QuotaCost.EXEMPT),
    AUTHENTICATE(
            AuthenticateRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.READ_INDEX,
            Availability.REPAIR,
            Validator.LOGIN,
            Permission.PUBLIC,
            Effect.NONE,
            QuotaCost.NONE),
    ACCESS_CHECK(
            AccessCheckRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.MEMBERS,
            Validator.LENGTH_ONLY,
            Permission.ACCESS_CHECK,
            Effect.NONE,
            QuotaCost.NONE),
    TOKEN(
            TokenRequestDecoder.TEMPLATE_ID,
            2,
            RouteRule.PROPOSE,
            Availability.INTERNAL_REPAIR,
            Validator.NONE,
            Permission.INTERNAL,
            Effect.SMALL_RECORD,
            QuotaCost.EXEMPT),
    FEATURE_LEVEL(
            FeatureLevelRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.PROPOSE,
            Availability.INTERNAL,
            Validator.NONE,
            Permission.INTERNAL,
            Effect.BOOKKEEPING,
            QuotaCost.NONE),
    STOP_QUEUE(
            StopQueueRequestDecoder.TEMPLATE_ID,
            4,
            RouteRule.PROPOSE,
            Availability.INTERNAL_REPAIR,
            Validator.NONE,
            Permission.INTERNAL,
            Effect.BOOKKEEPING,
            QuotaCost.NONE),
    DISK_SIZE(
            DiskSizeRequestDecoder.TEMPLATE_ID,
            8,
            RouteRule.PROPOSE,
            Availability.INTERNAL_REPAIR,
            Validator.NONE,
            Permission.INTERNAL,
            Effect.BOOKKEEPING,
            QuotaCost.NONE),
    /** Counts as bookkeeping, so that no alarm refuses it. */
    REVISION_JUMP(
            RevisionJumpRequestDecoder.TEMPLATE_ID,
            5,
            RouteRule.PROPOSE,
            Availability.INTERNAL,
            Validator.NONE,
            Permission.INTERNAL,
            Effect.BOOKKEEPING,
            QuotaCost.NONE),
    SESSION_EXPIRE(
            SessionExpireRequestDecoder.TEMPLATE_ID,
            6,
            RouteRule.PROPOSE,
            Availability.INTERNAL,
            Validator.NONE,
            Permission.INTERNAL,
            Effect.BOOKKEEPING,
            QuotaCost.NONE),
    INDEX_CREATE(
            IndexCreateRequestDecoder.TEMPLATE_ID,
            2,
            RouteRule.PROPOSE,
            Availability.VOTERS,
            Validator.INDEX_CREATE,
            Permission.ROOT,
            Effect.ADDS,
            QuotaCost.INDEX),
    INDEX_DROP(
            IndexDropRequestDecoder.TEMPLATE_ID,
            2,
            RouteRule.PROPOSE,
            Availability.VOTERS,
            Validator.LENGTH_ONLY,
            Permission.ROOT,
            Effect.DROPS_INDEX,
            QuotaCost.NONE),
    INDEX_LIST(
            IndexListRequestDecoder.TEMPLATE_ID,
            2,
            RouteRule.READ_INDEX,
            Availability.VOTERS,
            Validator.LENGTH_ONLY,
            Permission.ROOT,
            Effect.NONE,
            QuotaCost.NONE),
    INDEX_BUILD(
            IndexBuildRequestDecoder.TEMPLATE_ID,
            2,
            RouteRule.PROPOSE,
            Availability.INTERNAL,
            Validator.NONE,
            Permission.INTERNAL,
            Effect.ADDS,
            QuotaCost.INDEX),
    INDEX_PURGE(
            IndexPurgeRequestDecoder.TEMPLATE_ID,
            2,
            RouteRule.PROPOSE,
            Availability.INTERNAL,
            Validator.NONE,
            Permission.INTERNAL,
            Effect.PURGES_INDEX,
            QuotaCost.NONE),
    SELECT(
            SelectRequestDecoder.TEMPLATE_ID,
            2,
            RouteRule.BY_SELECT_FLAGS,
            Availability.STALE_READS,
            Validator.SELECT,
            Permission.KEYS,
            Effect.NONE,
            QuotaCost.NONE),
    SELECT_WATCH(
            SelectWatchRequestDecoder.TEMPLATE_ID,
            2,
            RouteRule.LOCAL,
            Availability.VOTERS,
            Validator.NONE,
            Permission.WATCH,
            Effect.NONE,
            QuotaCost.NONE),
    FOLLOW(
            FollowRequestDecoder.TEMPLATE_ID,
            7,
            RouteRule.PROPOSE,
            Availability.VOTERS,
            Validator.FOLLOW,
            Permission.ROOT,
            Effect.ADDS,
            QuotaCost.KEY_VALUE),
    LINEAGE(
            LineageRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.PEERS,
            Validator.NONE,
            Permission.USER_OR_MONITOR,
            Effect.NONE,
            QuotaCost.NONE),
    DIAGNOSTICS(
            DiagnosticsRequestDecoder.TEMPLATE_ID,
            1,
            RouteRule.LOCAL,
            Availability.ALWAYS,
            Validator.NONE,
            Permission.ROOT,
            Effect.NONE,
            QuotaCost.NONE);

    /** Template IDs from 100 on are replies. */
    private static final RequestType[] BY_TEMPLATE = new RequestType[100];

    static {
        for (RequestType type : values()) {
            BY_TEMPLATE[type.templateId] = type;
        }
    }

    private final int templateId;
    private final int featureLevel;
    private final RouteRule routeRule;
    private final Availability availability;
    private final Validator validator;
    private final Permission permission;
    private final Effect effect;
    private final QuotaCost quotaCost;

    RequestType(
            int templateId,
            int featureLevel,
            RouteRule routeRule,
            Availability availability,
            Validator validator,
            Permission permission,
            Effect effect,
            QuotaCost quotaCost) {
        this.templateId = templateId;
        this.featureLevel = featureLevel;
        this.routeRule = routeRule;
        this.availability = availability;
        this.validator = validator;
        this.permission = permission;
        this.effect = effect;
        this.quotaCost = quotaCost;
    }

    public int templateId() {
        return templateId;
    }

    /** The lowest cluster feature level at which the request is accepted. */
    public int featureLevel() {
        return featureLevel;
    }

    public RouteRule routeRule() {
        return routeRule;
    }

    public Availability availability() {
        return availability;
    }

    public Validator validator() {
        return validator;
    }

    public Permission permission() {
        return permission;
    }

    public Effect effect() {
        return effect;
    }

    public QuotaCost quotaCost() {
        return quotaCost;
    }

    /** The row of a template, or null if it has none. */
    public static RequestType of(int templateId) {
        return templateId < BY_TEMPLATE.length ? BY_TEMPLATE[templateId] : null;
    }

    /** The row of the request that begins at {@code offset}, or null if it has none. */
    public static RequestType of(DirectBuffer request, int offset) {
        return of(RequestFrame.templateId(request, offset));
    }
}
