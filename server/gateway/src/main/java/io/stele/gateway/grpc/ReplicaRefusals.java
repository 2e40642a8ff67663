package io.stele.gateway.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.stele.gateway.node.Statuses;
import io.stele.protocol.ApiError;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * How a read replica that is behind refuses a gRPC call, so that the client repeats it at another member. The replica
 * keeps accepting connections, because it still serves serializable reads and its status. A member that follows etcd,
 * or was declared lost, refuses calls in the same way.
 *
 * <p>A refusal also ends the connection with GOAWAY, so that the next one can reach another member behind a Service or
 * a TCP proxy.
 *
 * <p>Holding the calls, as a follower without a leader does, would cost each of them the whole request timeout.
 */
final class ReplicaRefusals {
    /** A client that has no other member comes back at once. It then costs at most one handshake in this time. */
    static final long CONNECTION_AGE_MIN_NS = TimeUnit.SECONDS.toNanos(1);

    /** etcd's Go client repeats a write after {@code UNAVAILABLE} only if the status has exactly this text. */
    private static final Status REPEATED_BY_GO = Status.UNAVAILABLE.withDescription("there is no connection available");

    /** Other clients of etcd's API know from this text that a write has had no effect. */
    private static final Status NOT_APPLIED = Statuses.of(ApiError.UNHEALTHY);

    /** Clients repeat these calls after any {@code UNAVAILABLE}, so their status can name the cause. */
    private static final Set<String> READS = Set.of(
            "Range",
            "LeaseTimeToLive",
            "LeaseLeases",
            "MemberList",
            "Authenticate",
            "UserGet",
            "UserList",
            "RoleGet",
            "RoleList");

    private ReplicaRefusals() {}

    static Status status(Status refusal, MethodDescriptor<?, ?> method, boolean isGoClient) {
        if (method.getType() != MethodType.UNARY || READS.contains(method.getBareMethodName())) {
            return refusal;
        }
        return isGoClient ? REPEATED_BY_GO : NOT_APPLIED;
    }
}
