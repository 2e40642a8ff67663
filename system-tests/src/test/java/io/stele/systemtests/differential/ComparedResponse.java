package io.stele.systemtests.differential;

import com.google.protobuf.Message;
import io.stele.gateway.etcdserverpb.AuthenticateResponse;
import io.stele.gateway.etcdserverpb.DefragmentResponse;
import io.stele.gateway.etcdserverpb.HashKVResponse;
import io.stele.gateway.etcdserverpb.HashResponse;
import io.stele.gateway.etcdserverpb.LeaseLeasesResponse;
import io.stele.gateway.etcdserverpb.LeaseStatus;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveResponse;
import io.stele.gateway.etcdserverpb.Member;
import io.stele.gateway.etcdserverpb.MemberAddResponse;
import io.stele.gateway.etcdserverpb.MemberListResponse;
import io.stele.gateway.etcdserverpb.MemberRemoveResponse;
import io.stele.gateway.etcdserverpb.MoveLeaderResponse;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.mvccpb.KeyValue;
import java.util.Comparator;
import java.util.List;

/** Normalizes a response, which is a message or an error text, to the parts on which correct servers agree. */
final class ComparedResponse {
    private static final List<String> DATA_REFUSALS = List.of(
            "NOT_FOUND: etcdserver: requested lease not found",
            "INVALID_ARGUMENT: etcdserver: key not found",
            "OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted",
            "OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision");

    private ComparedResponse() {}

    static ResponseHeader header(Message message) {
        return (ResponseHeader) message.getField(message.getDescriptorForType().findFieldByName("header"));
    }

    /** Removes what differs between servers, or between two responses of one server. */
    static Object of(Message request, Object answer) {
        if (!(answer instanceof Message message)) {
            // Versions differ in which of a transaction's several errors they report.
            return request instanceof TxnRequest && DATA_REFUSALS.contains(answer) ? DATA_REFUSALS : answer;
        }
        if (message instanceof DefragmentResponse || message instanceof MoveLeaderResponse) {
            return message.getDefaultInstanceForType(); // they hold only a header, which etcd sends from 3.8 on
        }
        Message.Builder builder = message.toBuilder();
        builder.setField(
                message.getDescriptorForType().findFieldByName("header"),
                ResponseHeader.newBuilder()
                        .setRevision(header(message).getRevision())
                        .build());
        Message masked = builder.build();
        if (masked instanceof RangeResponse range) {
            RangeRequest asked = (RangeRequest) request;
            return unordered(asked, asked.getKeysOnly() ? withoutLeases(range) : range);
        } else if (masked instanceof LeaseLeasesResponse leases) {
            return leases.getLeasesList().stream()
                    .map(LeaseStatus::getID)
                    .sorted()
                    .toList();
        } else if (masked instanceof LeaseTimeToLiveResponse left) {
            LeaseTimeToLiveResponse.Builder steady = left.toBuilder().clearKeys();
            if (left.getTTL() > 0) {
                steady.setTTL(1);
            }
            return steady.build() + " "
                    + left.getKeysList().stream()
                            .map(key -> key.toStringUtf8())
                            .sorted()
                            .toList();
        }
        return withoutServerDetails(masked);
    }

    /** Tokens, IDs, URLs, file sizes and hash functions are each server's own. */
    private static Object withoutServerDetails(Message response) {
        if (response instanceof AuthenticateResponse || response instanceof HashResponse) {
            return header(response);
        } else if (response instanceof HashKVResponse hash) {
            return List.of(hash.getHeader(), hash.getCompactRevision());
        } else if (response instanceof StatusResponse status) {
            return List.of(status.getHeader(), status.getErrorsList(), status.getIsLearner());
        } else if (response instanceof MemberListResponse list) {
            return roles(list.getMembersList());
        } else if (response instanceof MemberAddResponse added) {
            return List.of(roles(List.of(added.getMember())), roles(added.getMembersList()));
        } else if (response instanceof MemberRemoveResponse removed) {
            return roles(removed.getMembersList());
        }
        return response;
    }

    private static List<String> roles(List<Member> members) {
        return members.stream()
                .map(member -> member.getIsLearner() ? "learner " + member.getPeerURLsList() : "voter")
                .sorted()
                .toList();
    }

    /** Since etcd 3.7, a keys-only range returns no leases. */
    private static RangeResponse withoutLeases(RangeResponse range) {
        RangeResponse.Builder builder = range.toBuilder();
        builder.getKvsBuilderList().forEach(KeyValue.Builder::clearLease);
        return builder.build();
    }

    /** Pairs with equal sort fields come in any order, and a limit may drop any of them. */
    private static Object unordered(RangeRequest request, RangeResponse range) {
        if (request.getSortTarget() == RangeRequest.SortTarget.KEY
                || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
            return range;
        }
        List<String> sorted = range.getKvsList().stream()
                .map(pair -> field(request.getSortTarget(), pair))
                .toList();
        String rest = request.getLimit() > 0
                ? ""
                : range.getKvsList().stream()
                        .sorted(Comparator.comparing(pair -> pair.getKey().toStringUtf8()))
                        .toList()
                        .toString();
        return range.toBuilder().clearKvs().build() + " " + sorted + " " + rest;
    }

    private static String field(RangeRequest.SortTarget target, KeyValue pair) {
        return switch (target) {
            case VERSION -> String.valueOf(pair.getVersion());
            case CREATE -> String.valueOf(pair.getCreateRevision());
            case MOD -> String.valueOf(pair.getModRevision());
            case VALUE -> pair.getValue().toStringUtf8();
            case KEY, UNRECOGNIZED -> "";
        };
    }
}
