package io.stele.machine.request;

import io.stele.protocol.MessageTable;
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
import io.stele.protocol.codec.LogoutRequestDecoder;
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
 * The request table: one row for each request type, whichever protocol carried it. A row has the message's template,
 * its feature level, the checks that admit it, how it is executed, and its {@link Trait}s. Code asks these columns, and
 * names a type only to decode or to execute that message. No column has a default.
 *
 * <p>A new request that the Java client offers needs:
 *
 * <ol>
 *   <li>Its request and its reply in {@code client-messages.xml}.
 *   <li>A row. A test fails without one, or if the quota cost contradicts the effect.
 *   <li>A case that executes it and encodes the reply: in {@code Commands.execute} for a write, and otherwise in {@code
 *       Handlers.execute}. A read of the replicated state also has a case in {@code Reads.read}. A test fails if a
 *       client's request has no case.
 *   <li>A method in each of {@code RequestEncoder}, {@code ReplyReader} and the client's API.
 *   <li>A case in {@code PermissionMatrixTest}, which fails without one.
 * </ol>
 */
public enum RequestType {
    PUT(
            PutRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.OPERATION, Permission.KEYS, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.ADDS, QuotaCost.KEY_VALUE),
            Trait.TAKES_REVISION),
    RANGE(
            RangeRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.STALE_READS, Validator.OPERATION, Permission.KEYS, AuditRule.DENIALS),
            new Execution(RouteRule.BY_RANGE_FLAGS, WaitQueue.READS, Effect.NONE, QuotaCost.NONE),
            Trait.RATED_AS_READ,
            Trait.INDEXED,
            Trait.SERVED_TO_MIRROR),
    DELETE_RANGE(
            DeleteRangeRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.OPERATION, Permission.KEYS, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.DELETES_RANGE, QuotaCost.NONE),
            Trait.TAKES_REVISION),
    TXN(
            TxnRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.TXN, Permission.KEYS, AuditRule.DENIALS),
            new Execution(RouteRule.BY_TXN_OPERATIONS, WaitQueue.WRITES, Effect.BY_OPERATIONS, QuotaCost.BY_OPERATIONS),
            Trait.RATED_AS_READ,
            Trait.INDEXED,
            Trait.TAKES_REVISION),
    COMPACT(
            CompactRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.LENGTH_ONLY, Permission.ROOT, AuditRule.ADMIN),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.COMPACTS, QuotaCost.NONE)),
    CANCEL(
            CancelRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.ALWAYS, Validator.NONE, Permission.PUBLIC, AuditRule.DENIALS),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    OPEN_SESSION(
            OpenSessionRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.LENGTH_ONLY, Permission.USER, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.SMALL_RECORD, QuotaCost.EXEMPT)),
    CLOSE_SESSION(
            CloseSessionRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.LENGTH_ONLY, Permission.USER, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.BOOKKEEPING, QuotaCost.NONE)),
    LEASE_GRANT(
            LeaseGrantRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.LEASE_GRANT, Permission.USER, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.ADDS, QuotaCost.LEASE)),
    LEASE_REVOKE(
            LeaseRevokeRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.LENGTH_ONLY, Permission.LEASE_REVOKE, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.REVOKES_LEASE, QuotaCost.NONE),
            Trait.TAKES_REVISION),
    LEASE_KEEP_ALIVE(
            LeaseKeepAliveRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.NONE, Permission.LEASE_KEEP_ALIVE, AuditRule.DENIALS),
            new Execution(RouteRule.LEADER_READ_INDEX, WaitQueue.KEEP_ALIVES, Effect.NONE, QuotaCost.NONE)),
    LEASE_TIME_TO_LIVE(
            LeaseTimeToLiveRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.NONE, Permission.LEASE_TIME_TO_LIVE, AuditRule.DENIALS),
            new Execution(RouteRule.LEADER_READ_INDEX, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    /** The scan itself requires read permission for the keys of each lease, slice by slice. */
    LEASE_LEASES(
            LeaseLeasesRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.LENGTH_ONLY, Permission.USER, AuditRule.DENIALS),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE),
            Trait.RATED_AS_READ,
            Trait.SERVED_TO_MIRROR),
    LEASE_EXPIRE(
            LeaseExpireRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.INTERNAL, Validator.NONE, Permission.INTERNAL, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.EXPIRES_LEASE, QuotaCost.NONE),
            Trait.TAKES_REVISION),
    LEASE_CHECKPOINT(
            LeaseCheckpointRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.INTERNAL, Validator.NONE, Permission.INTERNAL, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.BOOKKEEPING, QuotaCost.NONE)),
    WATCH_CREATE(
            WatchCreateRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.NONE, Permission.WATCH, AuditRule.DENIALS),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE),
            Trait.SERVED_TO_MIRROR),
    WATCH_CANCEL(
            WatchCancelRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.NONE, Permission.PUBLIC, AuditRule.DENIALS),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    WATCH_PROGRESS(
            WatchProgressRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.NONE, Permission.PUBLIC, AuditRule.DENIALS),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    AUTH_CHANGE(
            AuthChangeRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.AUTH_CHANGE, Permission.ROOT, AuditRule.ADMIN),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.CHANGES_AUTH, QuotaCost.EXEMPT)),
    AUTH_READ(
            AuthReadRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.LENGTH_ONLY, Permission.AUTH_READ, AuditRule.DENIALS),
            new Execution(RouteRule.READ_INDEX, WaitQueue.READS, Effect.NONE, QuotaCost.NONE),
            Trait.PROPOSED_IN_ETCD),
    MEMBER_LIST(
            MemberListRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.DISCOVERY, Validator.NONE, Permission.USER_OR_MONITOR, AuditRule.DENIALS),
            new Execution(RouteRule.BY_MEMBER_LIST_FLAG, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    MEMBER_CHANGE(
            MemberChangeRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.REPAIR, Validator.NONE, Permission.ROOT, AuditRule.ADMIN),
            new Execution(RouteRule.RECONFIGURE, WaitQueue.READS, Effect.NONE, QuotaCost.EXEMPT)),
    MOVE_LEADER(
            MoveLeaderRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.REPAIR, Validator.NONE, Permission.ROOT, AuditRule.ADMIN),
            new Execution(RouteRule.LOCAL, WaitQueue.LEADER_TRANSFERS, Effect.NONE, QuotaCost.NONE)),
    ALARM(
            AlarmRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.REPAIR, Validator.ALARM, Permission.ALARM, AuditRule.IF_PROPOSED),
            new Execution(RouteRule.BY_ALARM_ACTION, WaitQueue.WRITES, Effect.SMALL_RECORD, QuotaCost.EXEMPT),
            Trait.PROPOSED_IN_ETCD),
    STATUS(
            StatusRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.ALWAYS_ON_ANY_PORT, Validator.NONE, Permission.USER_OR_MONITOR, AuditRule.DENIALS),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    METRICS(
            MetricsRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.ALWAYS, Validator.NONE, Permission.PUBLIC, AuditRule.DENIALS),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE),
            Trait.REPORTS_USAGE),
    SNAPSHOT(
            SnapshotRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.MEMBERS, Validator.NONE, Permission.ROOT, AuditRule.ADMIN),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    HASH_KV(
            HashKvRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.NONE, Permission.ROOT, AuditRule.ADMIN),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    DEFRAGMENT(
            DefragmentRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.NONE, Permission.ROOT, AuditRule.ADMIN),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    DOWNGRADE(
            DowngradeRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.VOTERS, Validator.DOWNGRADE, Permission.ROOT, AuditRule.ADMIN),
            new Execution(RouteRule.BY_DOWNGRADE_ACTION, WaitQueue.WRITES, Effect.SMALL_RECORD, QuotaCost.EXEMPT)),
    AUTHENTICATE(
            AuthenticateRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.REPAIR, Validator.LOGIN, Permission.PUBLIC, AuditRule.LOGIN),
            new Execution(RouteRule.READ_INDEX, WaitQueue.LOGINS, Effect.NONE, QuotaCost.NONE)),
    LOGOUT(
            LogoutRequestDecoder.TEMPLATE_ID,
            8,
            new Checks(Availability.REPAIR, Validator.NONE, Permission.USER, AuditRule.DENIALS),
            new Execution(RouteRule.READ_INDEX, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    ACCESS_CHECK(
            AccessCheckRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.MEMBERS, Validator.LENGTH_ONLY, Permission.ACCESS_CHECK, AuditRule.DENIALS),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    TOKEN(
            TokenRequestDecoder.TEMPLATE_ID,
            2,
            new Checks(Availability.INTERNAL_REPAIR, Validator.NONE, Permission.INTERNAL, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.SMALL_RECORD, QuotaCost.EXEMPT),
            Trait.FROM_FOLLOWERS),
    FEATURE_LEVEL(
            FeatureLevelRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.INTERNAL, Validator.NONE, Permission.INTERNAL, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.BOOKKEEPING, QuotaCost.NONE)),
    STOP_QUEUE(
            StopQueueRequestDecoder.TEMPLATE_ID,
            4,
            new Checks(Availability.INTERNAL_REPAIR, Validator.NONE, Permission.INTERNAL, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.BOOKKEEPING, QuotaCost.NONE),
            Trait.FROM_FOLLOWERS),
    DISK_SIZE(
            DiskSizeRequestDecoder.TEMPLATE_ID,
            8,
            new Checks(Availability.INTERNAL_REPAIR, Validator.NONE, Permission.INTERNAL, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.BOOKKEEPING, QuotaCost.NONE),
            Trait.FROM_FOLLOWERS),
    /** Counts as bookkeeping, so that no alarm refuses it. */
    REVISION_JUMP(
            RevisionJumpRequestDecoder.TEMPLATE_ID,
            5,
            new Checks(Availability.INTERNAL, Validator.NONE, Permission.INTERNAL, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.BOOKKEEPING, QuotaCost.NONE),
            Trait.TAKES_REVISION),
    SESSION_EXPIRE(
            SessionExpireRequestDecoder.TEMPLATE_ID,
            6,
            new Checks(Availability.INTERNAL, Validator.NONE, Permission.INTERNAL, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.BOOKKEEPING, QuotaCost.NONE)),
    INDEX_CREATE(
            IndexCreateRequestDecoder.TEMPLATE_ID,
            2,
            new Checks(Availability.VOTERS, Validator.INDEX_CREATE, Permission.ROOT, AuditRule.ADMIN),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.ADDS, QuotaCost.INDEX)),
    INDEX_DROP(
            IndexDropRequestDecoder.TEMPLATE_ID,
            2,
            new Checks(Availability.VOTERS, Validator.LENGTH_ONLY, Permission.ROOT, AuditRule.ADMIN),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.DROPS_INDEX, QuotaCost.NONE)),
    /** Not audited, because clients poll for the progress of a build. */
    INDEX_LIST(
            IndexListRequestDecoder.TEMPLATE_ID,
            2,
            new Checks(Availability.VOTERS, Validator.LENGTH_ONLY, Permission.ROOT, AuditRule.DENIALS),
            new Execution(RouteRule.READ_INDEX, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    INDEX_BUILD(
            IndexBuildRequestDecoder.TEMPLATE_ID,
            2,
            new Checks(Availability.INTERNAL, Validator.NONE, Permission.INTERNAL, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.ADDS, QuotaCost.INDEX)),
    INDEX_PURGE(
            IndexPurgeRequestDecoder.TEMPLATE_ID,
            2,
            new Checks(Availability.INTERNAL, Validator.NONE, Permission.INTERNAL, AuditRule.DENIALS),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.PURGES_INDEX, QuotaCost.NONE)),
    SELECT(
            SelectRequestDecoder.TEMPLATE_ID,
            2,
            new Checks(Availability.STALE_READS, Validator.SELECT, Permission.KEYS, AuditRule.DENIALS),
            new Execution(RouteRule.BY_SELECT_FLAGS, WaitQueue.READS, Effect.NONE, QuotaCost.NONE),
            Trait.RATED_AS_READ),
    SELECT_WATCH(
            SelectWatchRequestDecoder.TEMPLATE_ID,
            2,
            new Checks(Availability.VOTERS, Validator.NONE, Permission.WATCH, AuditRule.DENIALS),
            new Execution(RouteRule.BY_LABEL_INDEX, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    FOLLOW(
            FollowRequestDecoder.TEMPLATE_ID,
            7,
            new Checks(Availability.VOTERS, Validator.FOLLOW, Permission.ROOT, AuditRule.BY_FOLLOW_ACTION),
            new Execution(RouteRule.PROPOSE, WaitQueue.WRITES, Effect.ADDS, QuotaCost.KEY_VALUE),
            Trait.TAKES_REVISION),
    LINEAGE(
            LineageRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.PEERS, Validator.NONE, Permission.USER_OR_MONITOR, AuditRule.DENIALS),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE)),
    /** Not audited, because the status page polls for it. */
    DIAGNOSTICS(
            DiagnosticsRequestDecoder.TEMPLATE_ID,
            1,
            new Checks(Availability.ALWAYS, Validator.NONE, Permission.ROOT, AuditRule.DENIALS),
            new Execution(RouteRule.LOCAL, WaitQueue.READS, Effect.NONE, QuotaCost.NONE),
            Trait.REPORTS_USAGE);

    /** Template IDs from 100 on are replies. */
    private static final RequestType[] BY_TEMPLATE = new RequestType[100];

    static {
        for (RequestType type : values()) {
            BY_TEMPLATE[type.templateId] = type;
        }
    }

    /** The columns that decide whether a request is accepted, and whether that is recorded. */
    private record Checks(Availability availability, Validator validator, Permission permission, AuditRule auditRule) {}

    /** The columns that decide where an accepted request waits and runs, and what it may change. */
    private record Execution(RouteRule routeRule, WaitQueue queue, Effect effect, QuotaCost quotaCost) {}

    private final int templateId;
    private final int featureLevel;
    private final Availability availability;
    private final Validator validator;
    private final Permission permission;
    private final AuditRule auditRule;
    private final RouteRule routeRule;
    private final WaitQueue queue;
    private final Effect effect;
    private final QuotaCost quotaCost;
    private final boolean isAnswered;

    /** A bit for each trait. */
    private final int traits;

    RequestType(int templateId, int featureLevel, Checks checks, Execution execution, Trait... traits) {
        this.templateId = templateId;
        this.featureLevel = featureLevel;
        availability = checks.availability;
        validator = checks.validator;
        permission = checks.permission;
        auditRule = checks.auditRule;
        routeRule = execution.routeRule;
        queue = execution.queue;
        effect = execution.effect;
        quotaCost = execution.quotaCost;
        isAnswered = MessageTable.kind(templateId) != MessageTable.Kind.ONE_WAY;
        int bits = 0;
        for (Trait trait : traits) {
            bits |= trait.bit();
        }
        this.traits = bits;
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

    public AuditRule auditRule() {
        return auditRule;
    }

    public WaitQueue queue() {
        return queue;
    }

    /** False if the schema gives the request no reply of its own. */
    public boolean isAnswered() {
        return isAnswered;
    }

    public boolean has(Trait trait) {
        return (traits & trait.bit()) != 0;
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
