package io.stele.admin.migrate;

import io.stele.transport.source.KeySourceException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The largest requests that etcd is known to have taken. The puts of one revision were one request. Its comparisons
 * and reads have left no trace, so the figures are lower bounds.
 */
final class RequestSizes {
    /** Keys come in their own order, so a pass remembers the revisions that it has met most recently. */
    private static final int REVISIONS_MAX = 100_000;

    /** The least that protobuf adds to a put's key and value, and etcd's log entry to a request. */
    private static final int PUT_OVERHEAD_BYTES = 4;

    private static final int REQUEST_OVERHEAD_BYTES = 13;

    /** Receives each put once. */
    interface Pass {
        void onPut(long revision, int keyLength, int valueLength);
    }

    private record Request(long revision, long putCount, long length) {}

    private Request longest = new Request(0, 0, 0);
    private Request widest = longest;

    /** Another pass may see the same puts. */
    Pass newPass() {
        Map<Long, Request> requests = new LinkedHashMap<>(16, 0.75f, true);
        return (revision, keyLength, valueLength) -> {
            Request before = requests.getOrDefault(revision, new Request(revision, 0, REQUEST_OVERHEAD_BYTES));
            Request request = new Request(
                    revision, before.putCount + 1, before.length + PUT_OVERHEAD_BYTES + keyLength + valueLength);
            requests.put(revision, request);
            if (requests.size() > REVISIONS_MAX) {
                requests.remove(requests.keySet().iterator().next());
            }
            longest = request.length > longest.length ? request : longest;
            widest = request.putCount > widest.putCount ? request : widest;
        };
    }

    /** Throws if the member at this endpoint would refuse one of them. */
    void check(String endpoint, SteleMember.Limits limits) {
        List<String> findings = new ArrayList<>();
        if (longest.length > limits.requestBytesMax()) {
            findings.add("a request of at least " + longest.length + " bytes (revision " + longest.revision
                    + "), over its --max-request-bytes of " + limits.requestBytesMax());
        }
        if (widest.putCount > limits.txnOpsMax()) {
            findings.add("a transaction of " + widest.putCount + " puts (revision " + widest.revision
                    + "), over its --max-txn-ops of " + limits.txnOpsMax());
        }
        if (!findings.isEmpty()) {
            throw new KeySourceException("Stele at " + endpoint + " would refuse what etcd has taken: "
                    + String.join(", and ", findings) + "; restart each member of Stele with the values that etcd has,"
                    + " or accept that with --allow-lower-limits");
        }
    }
}
