package io.stele.perf.kubernetes;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.perf.load.Pacing;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.HdrHistogram.Histogram;

/** Lists the pods, whole or in pages at one revision, and keeps the results for verification. */
final class ObjectLists {
    private final ApiServer server;
    private final ObjectBytes bytes;
    private final int objects;
    private final Differences differences;
    private final List<Listed> all = new ArrayList<>();
    private final ByteString from;
    private final ByteString end;
    private long expiredCount;

    /** What a list held: the mod revision of each object. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Listed(long revision, long[] revisions) {}

    ObjectLists(ApiServer server, ObjectBytes bytes, int objects, Differences differences) {
        this.server = server;
        this.bytes = bytes;
        this.objects = objects;
        this.differences = differences;
        from = bytes.directory(Resource.PODS);
        end = ObjectBytes.end(from);
    }

    void full(Histogram times) throws InterruptedException {
        long beginNs = System.nanoTime();
        RangeResponse response = Pacing.await(server.list(from, end, 0, 0));
        times.recordValue(System.nanoTime() - beginNs);
        long[] revisions = new long[objects];
        take(response, revisions);
        if (response.getMore() || response.getCount() != response.getKvsCount()) {
            differences.add("a list is incomplete: " + response.getCount());
        }
        all.add(new Listed(response.getHeader().getRevision(), revisions));
    }

    /** Uses limit and continue: later pages are read at the first page's revision. */
    void paged(int limit, Histogram pages, Histogram whole) throws InterruptedException {
        long beginNs = System.nanoTime();
        long[] revisions = new long[objects];
        ByteString key = from;
        long revision = 0;
        boolean more = true;
        while (more) {
            long pageNs = System.nanoTime();
            RangeResponse response;
            try {
                response = Pacing.await(server.list(key, end, limit, revision));
            } catch (CompletionException e) {
                if (revision != 0 && Status.fromThrowable(e.getCause()).getCode() == Status.Code.OUT_OF_RANGE) {
                    expiredCount++; // 410 Gone: the client starts again
                    return;
                }
                throw e;
            }
            pages.recordValue(System.nanoTime() - pageNs);
            if (revision == 0) {
                revision = response.getHeader().getRevision();
            }
            take(response, revisions);
            more = response.getMore();
            if (more && response.getKvsCount() == 0) {
                differences.add("an empty page reports more keys");
                return;
            }
            if (more) {
                ByteString last = response.getKvs(response.getKvsCount() - 1).getKey();
                key = last.concat(ByteString.copyFrom(new byte[1]));
            }
        }
        whole.recordValue(System.nanoTime() - beginNs);
        all.add(new Listed(revision, revisions));
    }

    private void take(RangeResponse response, long[] revisions) {
        for (KeyValue pair : response.getKvsList()) {
            int object = bytes.object(pair.getKey());
            if (object < 0 || bytes.generation(object, pair.getValue()) == ObjectBytes.WRONG) {
                differences.add("a list contains a key that was never written: "
                        + pair.getKey().toStringUtf8());
            } else {
                revisions[object] = pair.getModRevision();
            }
        }
    }

    /** Paged lists that were overtaken by a compaction. */
    long expiredCount() {
        return expiredCount;
    }

    /** Checks each list against the writes up to its revision. */
    void verify(WriteLog log) {
        for (Listed listed : all) {
            long[] expected = log.at(listed.revision);
            for (int object = 0; object < objects; object++) {
                if (Resource.of(object) == Resource.PODS && listed.revisions[object] != expected[object]) {
                    differences.add("a list at revision " + listed.revision + " has object " + object + " of revision "
                            + listed.revisions[object] + ", expected " + expected[object]);
                    break;
                }
            }
        }
    }
}
