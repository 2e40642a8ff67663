package io.stele.server.machine.request;

import io.stele.transport.RequestFrame;
import io.stele.transport.codec.AccessCheckRequestDecoder;
import io.stele.transport.codec.AlarmRequestDecoder;
import io.stele.transport.codec.AuthChangeRequestDecoder;
import io.stele.transport.codec.AuthReadRequestDecoder;
import io.stele.transport.codec.AuthenticateRequestDecoder;
import io.stele.transport.codec.CancelRequestDecoder;
import io.stele.transport.codec.CloseSessionRequestDecoder;
import io.stele.transport.codec.CompactRequestDecoder;
import io.stele.transport.codec.DefragmentRequestDecoder;
import io.stele.transport.codec.DeleteRangeRequestDecoder;
import io.stele.transport.codec.DiagnosticsRequestDecoder;
import io.stele.transport.codec.DowngradeRequestDecoder;
import io.stele.transport.codec.FeatureLevelRequestDecoder;
import io.stele.transport.codec.HashKvRequestDecoder;
import io.stele.transport.codec.LeaseCheckpointRequestDecoder;
import io.stele.transport.codec.LeaseExpireRequestDecoder;
import io.stele.transport.codec.LeaseGrantRequestDecoder;
import io.stele.transport.codec.LeaseKeepAliveRequestDecoder;
import io.stele.transport.codec.LeaseLeasesRequestDecoder;
import io.stele.transport.codec.LeaseRevokeRequestDecoder;
import io.stele.transport.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.transport.codec.MemberChangeRequestDecoder;
import io.stele.transport.codec.MemberListRequestDecoder;
import io.stele.transport.codec.MetricsRequestDecoder;
import io.stele.transport.codec.MoveLeaderRequestDecoder;
import io.stele.transport.codec.OpenSessionRequestDecoder;
import io.stele.transport.codec.PutRequestDecoder;
import io.stele.transport.codec.RangeRequestDecoder;
import io.stele.transport.codec.SnapshotRequestDecoder;
import io.stele.transport.codec.StatusRequestDecoder;
import io.stele.transport.codec.TokenRequestDecoder;
import io.stele.transport.codec.TxnRequestDecoder;
import io.stele.transport.codec.WatchCancelRequestDecoder;
import io.stele.transport.codec.WatchCreateRequestDecoder;
import io.stele.transport.codec.WatchProgressRequestDecoder;
import org.agrona.DirectBuffer;

/**
 * The request table: one row for each request type, whichever protocol carried it. There is no default row. A request
 * in the schema without a row fails a test, and a row without a handler does not compile.
 */
public enum RequestType {
    PUT(PutRequestDecoder.TEMPLATE_ID, 1, RouteRule.PROPOSE, Availability.VOTERS),
    RANGE(RangeRequestDecoder.TEMPLATE_ID, 1, RouteRule.BY_RANGE_FLAGS, Availability.STALE_READS),
    DELETE_RANGE(DeleteRangeRequestDecoder.TEMPLATE_ID, 1, RouteRule.PROPOSE, Availability.VOTERS),
    TXN(TxnRequestDecoder.TEMPLATE_ID, 1, RouteRule.BY_TXN_OPERATIONS, Availability.VOTERS),
    COMPACT(CompactRequestDecoder.TEMPLATE_ID, 1, RouteRule.PROPOSE, Availability.VOTERS),
    CANCEL(CancelRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.ALWAYS),
    OPEN_SESSION(OpenSessionRequestDecoder.TEMPLATE_ID, 1, RouteRule.PROPOSE, Availability.VOTERS),
    CLOSE_SESSION(CloseSessionRequestDecoder.TEMPLATE_ID, 1, RouteRule.PROPOSE, Availability.VOTERS),
    LEASE_GRANT(LeaseGrantRequestDecoder.TEMPLATE_ID, 1, RouteRule.PROPOSE, Availability.VOTERS),
    LEASE_REVOKE(LeaseRevokeRequestDecoder.TEMPLATE_ID, 1, RouteRule.PROPOSE, Availability.VOTERS),
    LEASE_KEEP_ALIVE(LeaseKeepAliveRequestDecoder.TEMPLATE_ID, 1, RouteRule.LEADER_READ_INDEX, Availability.VOTERS),
    LEASE_TIME_TO_LIVE(LeaseTimeToLiveRequestDecoder.TEMPLATE_ID, 1, RouteRule.LEADER_READ_INDEX, Availability.VOTERS),
    LEASE_LEASES(LeaseLeasesRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.VOTERS),
    LEASE_EXPIRE(LeaseExpireRequestDecoder.TEMPLATE_ID, 1, RouteRule.PROPOSE, Availability.INTERNAL),
    LEASE_CHECKPOINT(LeaseCheckpointRequestDecoder.TEMPLATE_ID, 1, RouteRule.PROPOSE, Availability.INTERNAL),
    WATCH_CREATE(WatchCreateRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.VOTERS),
    WATCH_CANCEL(WatchCancelRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.VOTERS),
    WATCH_PROGRESS(WatchProgressRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.VOTERS),
    AUTH_CHANGE(AuthChangeRequestDecoder.TEMPLATE_ID, 1, RouteRule.PROPOSE, Availability.VOTERS),
    AUTH_READ(AuthReadRequestDecoder.TEMPLATE_ID, 1, RouteRule.READ_INDEX, Availability.VOTERS),
    MEMBER_LIST(MemberListRequestDecoder.TEMPLATE_ID, 1, RouteRule.BY_MEMBER_LIST_FLAG, Availability.DISCOVERY),
    MEMBER_CHANGE(MemberChangeRequestDecoder.TEMPLATE_ID, 1, RouteRule.RECONFIGURE, Availability.REPAIR),
    MOVE_LEADER(MoveLeaderRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.REPAIR),
    ALARM(AlarmRequestDecoder.TEMPLATE_ID, 1, RouteRule.BY_ALARM_ACTION, Availability.REPAIR),
    STATUS(StatusRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.ALWAYS_ON_ANY_PORT),
    METRICS(MetricsRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.ALWAYS),
    SNAPSHOT(SnapshotRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.MEMBERS),
    HASH_KV(HashKvRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.VOTERS),
    DEFRAGMENT(DefragmentRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.VOTERS),
    DOWNGRADE(DowngradeRequestDecoder.TEMPLATE_ID, 1, RouteRule.BY_DOWNGRADE_ACTION, Availability.VOTERS),
    AUTHENTICATE(AuthenticateRequestDecoder.TEMPLATE_ID, 1, RouteRule.READ_INDEX, Availability.VOTERS),
    ACCESS_CHECK(AccessCheckRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.MEMBERS),
    TOKEN(TokenRequestDecoder.TEMPLATE_ID, 2, RouteRule.PROPOSE, Availability.INTERNAL),
    FEATURE_LEVEL(FeatureLevelRequestDecoder.TEMPLATE_ID, 1, RouteRule.PROPOSE, Availability.INTERNAL),
    DIAGNOSTICS(DiagnosticsRequestDecoder.TEMPLATE_ID, 1, RouteRule.LOCAL, Availability.ALWAYS);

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

    RequestType(int templateId, int featureLevel, RouteRule routeRule, Availability availability) {
        this.templateId = templateId;
        this.featureLevel = featureLevel;
        this.routeRule = routeRule;
        this.availability = availability;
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

    /** The row of a template, or null if it has none. */
    public static RequestType of(int templateId) {
        return templateId < BY_TEMPLATE.length ? BY_TEMPLATE[templateId] : null;
    }

    /** The row of the request that begins at {@code offset}, or null if it has none. */
    public static RequestType of(DirectBuffer request, int offset) {
        return of(RequestFrame.templateId(request, offset));
    }
}
