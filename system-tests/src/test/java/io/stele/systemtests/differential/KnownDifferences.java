package io.stele.systemtests.differential;

import com.google.protobuf.Message;
import io.stele.gateway.etcdserverpb.AlarmResponse;
import io.stele.gateway.etcdserverpb.AuthUserAddRequest;
import io.stele.gateway.etcdserverpb.AuthUserGetRequest;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Differences that have a known cause and leave both stores unchanged. A run counts each. */
final class KnownDifferences {
    private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";
    private static final String ANONYMOUS = "INVALID_ARGUMENT: etcdserver: user name is empty";
    private static final Set<Object> DENIALS = Set.of(DENIED, ANONYMOUS);
    private static final Map<Object, String> UNCONVERTED =
            Map.of("UNKNOWN: auth: permission denied", DENIED, "UNKNOWN: auth: user name is empty", ANONYMOUS);
    private static final Set<Object> INVALID = Set.of(
            "INVALID_ARGUMENT: etcdserver: given member URLs are invalid",
            "INVALID_ARGUMENT: etcdserver: role name is empty",
            "OUT_OF_RANGE: etcdserver: too large lease TTL");

    private KnownDifferences() {}

    /** The cause of two different responses, or null if none is known. */
    static String explain(EtcdVersion version, Message request, Object etcd, Object stele) {
        boolean isOld = !version.isAtLeast(7, 0);
        if (isOld && request instanceof StatusRequest && DENIED.equals(etcd) && stele instanceof Message) {
            return "Status needs root in this etcd, and any user in etcd 3.7 and Stele";
        }
        if (isOld && stele.equals(UNCONVERTED.get(etcd))) {
            return "this etcd denies some maintenance calls with code Unknown, unlike etcd 3.7 and Stele";
        }
        if ((namesEmptyUser(request) && etcd instanceof String && ANONYMOUS.equals(stele))
                || (DENIALS.contains(etcd) && INVALID.contains(stele))
                || (INVALID.contains(etcd) && DENIALS.contains(stele))) {
            return "a request is both invalid and not permitted, and the servers report different ones of the two";
        }
        if (!version.isAtLeast(5, 0)
                && stele instanceof AlarmResponse alarms
                && etcd.equals(alarms.toBuilder().clearHeader().build())) {
            return "etcd 3.4 sends alarms without a header";
        }
        if (request.getDescriptorForType().getName().startsWith("Member")
                && etcd.equals("UNAVAILABLE: etcdserver: request timed out")
                && stele.equals("NOT_FOUND: etcdserver: member not found")) {
            return "etcd timed out on a change to an unknown member, which Stele refused";
        }
        if (request instanceof TxnRequest txn && namesNoKey(txn) && ANONYMOUS.equals(stele)) {
            return "Stele needs a user even for a transaction that names no key";
        }
        return null;
    }

    private static boolean namesEmptyUser(Message request) {
        return (request instanceof AuthUserAddRequest add && add.getName().isEmpty())
                || (request instanceof AuthUserGetRequest get && get.getName().isEmpty());
    }

    private static boolean namesNoKey(TxnRequest txn) {
        return txn.getCompareCount() == 0
                && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .allMatch(operation -> operation.hasRequestTxn() && namesNoKey(operation.getRequestTxn()));
    }
}
