package io.stele.systemtests.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveRequest;
import io.stele.gateway.etcdserverpb.LeaseLeasesRequest;
import io.stele.gateway.etcdserverpb.LeaseRevokeRequest;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Seeded key and lease requests, some invalid. They use few keys and leases, so that they conflict. */
final class DataRequests {
    private static final int LEASES = 6;
    private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

    private final Random random;
    /** The store's current revision, which keeps the requested revisions near it. */
    private long revision = 1;

    /** No compaction so far has gone beyond this revision. */
    private long compacted;

    DataRequests(long seed) {
        random = new Random(seed);
    }

    void seen(long value) {
        revision = Math.max(revision, value);
    }

    Message next() {
        int roll = random.nextInt(1000);
        if (roll < 300) {
            return put();
        }
        if (roll < 600) {
            return range();
        }
        if (roll < 680) {
            return delete();
        }
        if (roll < 920) {
            return txn(3);
        }
        if (roll < 930) {
            long target = revision - 40 + random.nextInt(45);
            compacted = Math.max(compacted, target);
            return CompactionRequest.newBuilder()
                    .setRevision(target)
                    .setPhysical(random.nextBoolean())
                    .build();
        }
        return lease(roll);
    }

    /** Streaming, maintenance and membership requests, one of each. None changes the store. */
    List<Message> others() {
        List<Message> requests = new ArrayList<>(OperatorRequests.all(revision + 1));
        requests.add(LeaseKeepAliveRequest.newBuilder().setID(leaseId()).build());
        requests.add(
                watch(WatchCreateRequest.newBuilder().setKey(key()).setRangeEnd(oneIn(2) ? key() : ByteString.EMPTY)));
        if (revision > compacted + 2) {
            // Every revision has an event on some key, so this watch replays history up to the newest.
            requests.add(watch(WatchCreateRequest.newBuilder()
                    .setKey(NO_END)
                    .setRangeEnd(NO_END)
                    .setPrevKv(oneIn(2))
                    .setStartRevision(Math.max(compacted + 2, near()))));
        }
        return requests;
    }

    private static WatchRequest watch(WatchCreateRequest.Builder create) {
        return WatchRequest.newBuilder().setCreateRequest(create).build();
    }

    private Message lease(int roll) {
        if (roll < 960) {
            long ttl = oneIn(20) ? 9_000_000_001L : 100_000 + random.nextInt(1000);
            return LeaseGrantRequest.newBuilder().setID(leaseId()).setTTL(ttl).build();
        }
        if (roll < 980) {
            return LeaseRevokeRequest.newBuilder().setID(leaseId()).build();
        }
        if (roll < 990) {
            return LeaseTimeToLiveRequest.newBuilder()
                    .setID(leaseId())
                    .setKeys(random.nextBoolean())
                    .build();
        }
        return LeaseLeasesRequest.getDefaultInstance();
    }

    private PutRequest put() {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(key()).setPrevKv(oneIn(3));
        if (oneIn(10)) {
            put.setIgnoreValue(true);
        }
        if (oneIn(10)) {
            put.setIgnoreLease(true);
        }
        if (!put.getIgnoreValue() || oneIn(4)) {
            put.setValue(value());
        }
        if (oneIn(4)) {
            put.setLease(leaseId());
        }
        return put.build();
    }

    private RangeRequest range() {
        RangeRequest.Builder range = RangeRequest.newBuilder().setKey(key()).setRangeEnd(end());
        if (oneIn(3)) {
            range.setLimit(random.nextInt(6) - 1);
        }
        if (oneIn(3)) {
            range.setRevision(revision - random.nextInt(60) + 3);
        }
        if (oneIn(3)) {
            range.setSortOrderValue(random.nextInt(3));
            range.setSortTargetValue(random.nextInt(5));
        }
        range.setSerializable(oneIn(3));
        range.setKeysOnly(oneIn(8));
        range.setCountOnly(oneIn(8));
        if (oneIn(6)) {
            range.setMinModRevision(near());
            range.setMaxModRevision(oneIn(2) ? near() : 0);
        }
        if (oneIn(6)) {
            range.setMinCreateRevision(oneIn(2) ? near() : 0);
            range.setMaxCreateRevision(near());
        }
        return range.build();
    }

    private long near() {
        return Math.max(0, revision - random.nextInt(60));
    }

    private DeleteRangeRequest delete() {
        return DeleteRangeRequest.newBuilder()
                .setKey(key())
                .setRangeEnd(end())
                .setPrevKv(random.nextBoolean())
                .build();
    }

    private TxnRequest txn(int depth) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addCompare(compare());
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            txn.addSuccess(operation(depth));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addFailure(operation(depth));
        }
        return txn.build();
    }

    private RequestOp operation(int depth) {
        RequestOp.Builder operation = RequestOp.newBuilder();
        int roll = random.nextInt(100);
        if (roll < 40) {
            return operation.setRequestPut(put()).build();
        }
        if (roll < 75) {
            // Avoids the cases that ComparedResponse normalizes, because it does not look inside a transaction.
            return operation
                    .setRequestRange(range().toBuilder()
                            .clearSortOrder()
                            .clearSortTarget()
                            .clearKeysOnly())
                    .build();
        }
        if (roll < 88) {
            // etcd misses that an open-ended delete overlaps a put, and crashes if that put ignores the value.
            DeleteRangeRequest.Builder delete = delete().toBuilder();
            if (delete.getRangeEnd().equals(NO_END)) {
                delete.clearRangeEnd();
            }
            return operation.setRequestDeleteRange(delete).build();
        }
        return roll == 99 || depth == 0
                ? operation.build()
                : operation.setRequestTxn(txn(depth - 1)).build();
    }

    private Compare compare() {
        Compare.Builder compare = Compare.newBuilder()
                .setKey(key())
                .setResultValue(random.nextInt(4))
                .setTargetValue(random.nextInt(5));
        if (oneIn(4)) {
            compare.setRangeEnd(end());
        }
        switch (oneIn(12) ? random.nextInt(5) : compare.getTargetValue()) {
            case 0 -> compare.setVersion(random.nextInt(3));
            case 1 -> compare.setCreateRevision(oneIn(2) ? 0 : near());
            case 2 -> compare.setModRevision(oneIn(2) ? 0 : near());
            case 3 -> compare.setValue(value());
            default -> compare.setLease(oneIn(2) ? 0 : leaseId());
        }
        return compare.build();
    }

    private ByteString key() {
        if (oneIn(60)) {
            return ByteString.EMPTY;
        }
        int number = random.nextInt(12);
        return ByteString.copyFromUtf8(number < 8 ? "k" + number : "dir/" + number);
    }

    private ByteString end() {
        return switch (random.nextInt(8)) {
            case 0 -> NO_END;
            case 1 -> ByteString.copyFromUtf8("k9");
            case 2 -> ByteString.copyFromUtf8("l");
            case 3 -> key();
            default -> ByteString.EMPTY;
        };
    }

    private ByteString value() {
        return ByteString.copyFromUtf8("v" + random.nextInt(6));
    }

    private long leaseId() {
        return 1L + random.nextInt(LEASES);
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }
}
