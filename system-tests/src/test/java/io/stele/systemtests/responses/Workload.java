package io.stele.systemtests.responses;

import com.google.protobuf.ByteString;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.stelepb.SelectRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Seeded requests whose responses end around the server's buffers. The keys are in three groups: many short ones that
 * share a lease, values of the buffers' lengths, and a few long values.
 */
final class Workload {
    static final int VALUE_LENGTH_MAX = 700_000;
    static final long LEASE = 7;

    /** One more than a slice of a lease list holds, and than a slice of a range looks at. */
    static final int LEASE_COUNT = 8193;

    private static final int SHORT_COUNT = 4200;
    private static final int SLICE_ROWS = 4096;
    private static final int MIDDLE_COUNT = 40;
    private static final int LONG_COUNT = 8;
    private static final int PUTS_PER_TXN = 100;

    /** A length prefix of protobuf; a gRPC frame; a chunk, and a piece, of JSON; a slice; a window. */
    private static final int[] BUFFER_LENGTHS = {128, 16 << 10, 30 << 10, 64 << 10, 128 << 10, 256 << 10};

    private final Random random;

    Workload(Random random) {
        this.random = random;
    }

    /** Writes the keys of a group: 's', 'm' or 'l'. */
    List<Call> fill(char group) {
        List<Call> calls = new ArrayList<>();
        int step = group == 's' ? PUTS_PER_TXN : 2;
        for (int first = 0; first < count(group); first += step) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = first; i < first + step; i++) {
                txn.addSuccessBuilder().setRequestPut(put(group, i, length(group)));
            }
            calls.add(Call.of(txn.build()));
        }
        return calls;
    }

    private int length(char group) {
        return switch (group) {
            case 's' -> random.nextInt(3);
            // The pair's own bytes are taken off, so that the pair, and so the reply, ends near the length too.
            case 'm' -> Math.max(0, BUFFER_LENGTHS[random.nextInt(BUFFER_LENGTHS.length)] + 8 - random.nextInt(140));
            default -> VALUE_LENGTH_MAX - random.nextInt(1000);
        };
    }

    private static int count(char group) {
        return group == 's' ? SHORT_COUNT : group == 'm' ? MIDDLE_COUNT : LONG_COUNT;
    }

    private PutRequest.Builder put(char group, int number, int length) {
        byte[] value = new byte[length];
        random.nextBytes(value);
        return PutRequest.newBuilder()
                .setKey(key(group, number))
                .setValue(ByteString.copyFrom(value))
                .setLease(group == 's' ? LEASE : 0);
    }

    private static ByteString key(char group, int number) {
        return ByteString.copyFromUtf8(String.format(Locale.ROOT, "/%c/%05d", group, number));
    }

    char group() {
        return "smml".charAt(random.nextInt(4));
    }

    /** {@code isPlain}: without the orders and filters that RangeStream refuses. */
    RangeRequest range(char group, long oldest, long newest, boolean isPlain) {
        int first = random.nextBoolean() ? 0 : random.nextInt(count(group) / 4);
        int around = group == 's' ? SLICE_ROWS - 2 + random.nextInt(5) : 1 + random.nextInt(count(group));
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(key(group, first))
                .setRangeEnd(key(group, random.nextInt(3) == 0 ? first + around : count(group)))
                .setLimit(random.nextInt(3) == 0 ? around : 0)
                .setKeysOnly(random.nextInt(6) == 0)
                .setCountOnly(random.nextInt(20) == 0)
                .setRevision(random.nextInt(3) == 0 ? oldest + random.nextLong(newest - oldest + 1) : 0);
        if (!isPlain && random.nextInt(3) == 0) {
            range.setSortOrderValue(random.nextInt(3)).setSortTargetValue(random.nextInt(5));
        }
        if (!isPlain && random.nextInt(8) == 0) {
            range.setMinModRevision(1 + random.nextLong(newest));
        }
        return range.build();
    }

    SelectRequest select(char group, long oldest, long newest) {
        RangeRequest range = range(group, oldest, newest, true);
        return SelectRequest.newBuilder()
                .setKey(range.getKey())
                .setRangeEnd(range.getRangeEnd())
                .setSelector("!a")
                .setLimit(range.getLimit())
                .setKeysOnly(range.getKeysOnly())
                .setRevision(range.getRevision())
                .build();
    }

    /** It leaves the group's first two keys to {@link #txn}'s puts. */
    DeleteRangeRequest delete(char group) {
        return DeleteRangeRequest.newBuilder()
                .setKey(key(group, 2))
                .setRangeEnd(key(group, 3 + random.nextInt(count(group))))
                .setPrevKv(true)
                .build();
    }

    /** Ranges before, between and after the writes, if it has any, some of them in a nested transaction. */
    TxnRequest txn(char group, long oldest, long newest, boolean writes) {
        List<RequestOp> operations = new ArrayList<>();
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            char read = random.nextInt(4) == 0 ? group() : group;
            operations.add(RequestOp.newBuilder()
                    .setRequestRange(range(read, oldest, newest, false))
                    .build());
        }
        if (writes) {
            operations.add(
                    RequestOp.newBuilder().setRequestDeleteRange(delete(group)).build());
            for (int i = 0; i < 2; i++) {
                operations.add(RequestOp.newBuilder()
                        .setRequestPut(put(group, i, 10).setPrevKv(true))
                        .build());
            }
        }
        Collections.shuffle(operations, random);
        int nestedFrom = writes ? random.nextInt(operations.size() + 1) : operations.size();
        TxnRequest.Builder txn = TxnRequest.newBuilder().addAllSuccess(operations.subList(0, nestedFrom));
        if (writes) {
            txn.addSuccessBuilder()
                    .getRequestTxnBuilder()
                    .addAllSuccess(operations.subList(nestedFrom, operations.size()));
        }
        return txn.build();
    }
}
