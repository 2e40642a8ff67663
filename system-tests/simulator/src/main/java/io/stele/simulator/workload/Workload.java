package io.stele.simulator.workload;

import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import io.stele.simulator.message.SimLabels;
import io.stele.simulator.workload.WorkloadOptions.Kind;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Generates requests. Each has its own random stream, so it depends only on its number and the newest revision. */
public final class Workload {
    /** The first keys, which readers and writers contend for, and on which users have permissions. */
    public static final int HOT_KEYS = 3;

    private static final byte[] NO_END = {0};
    private static final int TXN_PARTS_MAX = 4;
    private static final int TXN_DEPTH = 3;
    private static final long MISSING_LEASE = 987_654_321L;

    private final WorkloadOptions options;
    private final RequestWriter writer = new RequestWriter();
    private SplittableRandom random;
    private long revision;
    private StringBuilder text;

    public Workload(WorkloadOptions options) {
        this.options = options;
    }

    /** A request; {@code newestRevision} is the newest that the client may know. */
    public Call next(long correlationId, SplittableRandom stream, long newestRevision) {
        random = stream;
        revision = newestRevision;
        if (options.hasIndexes && random.nextInt(3) == 0) {
            return IndexRequests.next(correlationId, random, pastRevision(), options.keyCount);
        }
        text = new StringBuilder();
        write(options.kind(random));
        return writer.call(correlationId, text.toString());
    }

    /** A serializable get of one or more hot keys. */
    public Call hotRead(long correlationId, SplittableRandom stream, boolean isCommitted) {
        text = new StringBuilder(isCommitted ? "committed get" : "serializable get");
        return ofHotKeys(correlationId, stream, HOT_KEYS, key -> writer.localGet(key, isCommitted));
    }

    /** A put of a hot key, or of several if the workload has transactions. */
    public Call hotWrite(long correlationId, SplittableRandom stream) {
        text = new StringBuilder("put");
        int countMax = options.weight(Kind.TXN) > 0 ? HOT_KEYS : 1;
        return ofHotKeys(correlationId, stream, countMax, key -> writer.put(key, value(), 0, 0));
    }

    private Call ofHotKeys(long correlationId, SplittableRandom stream, int countMax, Consumer<byte[]> operation) {
        random = stream;
        int count = 1 + random.nextInt(countMax);
        int first = random.nextInt(HOT_KEYS);
        if (count > 1) {
            writer.txn(0, count, 0);
        }
        for (int i = 0; i < count; i++) {
            byte[] key = key((first + i) % HOT_KEYS);
            text.append(' ').append(name(key));
            operation.accept(key);
        }
        return writer.call(correlationId, text.toString());
    }

    private void write(Kind kind) {
        switch (kind) {
            case PUT -> put(key());
            case GET -> get();
            case RANGE -> range();
            case DELETE -> delete(random.nextInt(4) == 0);
            case TXN -> txn(1);
            case COMPACT -> compact();
            case LEASE -> lease();
            case STATUS -> {
                text.append("status");
                writer.status();
            }
            case ILL_FORMED -> illFormed();
        }
    }

    private void put(byte[] key) {
        int choice = random.nextInt(16);
        long lease = options.weight(Kind.LEASE) > 0 && random.nextInt(3) == 0 ? leaseId() : 0;
        int flags = random.nextInt(4) == 0 ? RequestWriter.PREVIOUS : 0;
        if (choice == 0) {
            log("put", key, "keeping its value");
            writer.put(key, RequestWriter.NO_BYTES, lease, flags | RequestWriter.IGNORE_VALUE);
        } else if (choice == 1) {
            log("put", key, "keeping its lease");
            writer.put(key, value(), 0, flags | RequestWriter.IGNORE_LEASE);
        } else {
            byte[] value = value();
            log("put", key, value.length + " B" + (lease == 0 ? "" : " lease " + lease));
            writer.put(key, value, lease, flags);
        }
    }

    private void get() {
        RangeShape shape = new RangeShape();
        if (random.nextInt(6) == 0) {
            shape.options = RequestWriter.SERIALIZABLE;
        }
        if (random.nextInt(5) == 0) {
            shape.revision = pastRevision();
        }
        byte[] key = key();
        log("get", key, shape.revision == 0 ? "" : "at revision " + shape.revision);
        writer.range(key, RequestWriter.NO_BYTES, shape);
    }

    private void range() {
        byte[] from = key();
        byte[] to = rangeEnd(from);
        RangeShape shape = shape();
        log("range", from, "to " + name(to) + " revision " + shape.revision + " limit " + shape.pairLimit);
        writer.range(from, to, shape);
    }

    private RangeShape shape() {
        RangeShape shape = new RangeShape();
        shape.options = random.nextInt(8) == 0 ? random.nextInt(8) : random.nextInt(4) == 0 ? 4 : 0;
        shape.revision = random.nextInt(3) == 0 ? pastRevision() : 0;
        shape.pairLimit = random.nextInt(3) == 0 ? random.nextInt(6) : 0;
        if (random.nextInt(4) == 0) {
            shape.order = SortOrder.get((short) random.nextInt(3));
            shape.target = SortTarget.get((short) random.nextInt(5));
        }
        if (random.nextInt(8) == 0) {
            shape.minModRevision = pastRevision();
        }
        if (random.nextInt(8) == 0) {
            shape.maxModRevision = pastRevision();
        }
        if (random.nextInt(8) == 0) {
            shape.minCreateRevision = pastRevision();
        }
        if (random.nextInt(8) == 0) {
            shape.maxCreateRevision = pastRevision();
        }
        return shape;
    }

    private void delete(boolean many) {
        byte[] key = key();
        byte[] end = many ? spare(rangeEnd(key)) : RequestWriter.NO_BYTES;
        log("delete", key, many ? "to " + name(end) : "");
        writer.delete(key, end, random.nextInt(3) == 0);
    }

    private void compact() {
        long target = Math.max(1, revision - random.nextInt(1 + (int) Math.min(revision, 20)) + random.nextInt(3) - 1);
        text.append("compact ").append(target);
        writer.compact(target, random.nextBoolean());
    }

    private void lease() {
        long id = leaseId();
        switch (random.nextInt(5)) {
            case 0, 1 -> {
                text.append("grant lease ").append(id);
                writer.leaseGrant(id, 1000 + random.nextInt(1000));
            }
            case 2 -> {
                text.append("revoke lease ").append(id);
                writer.leaseRevoke(id);
            }
            case 3 -> {
                text.append("time to live of lease ").append(id);
                writer.leaseTimeToLive(id, random.nextBoolean());
            }
            default -> {
                text.append("list leases");
                writer.leases();
            }
        }
    }

    /** Each operation of a transaction uses its own keys, so that most transactions pass the duplicate-key rule. */
    private void txn(int depth) {
        int compares = random.nextInt(TXN_PARTS_MAX);
        int successes = random.nextInt(TXN_PARTS_MAX);
        int failures = random.nextInt(TXN_PARTS_MAX);
        if (depth == 1) {
            text.append("txn " + compares + "/" + successes + "/" + failures);
        } else {
            text.append(" with txn");
        }
        writer.txn(compares, successes, failures);
        for (int i = 0; i < compares; i++) {
            compare();
        }
        for (int i = 0; i < successes + failures; i++) {
            operation(depth);
        }
    }

    private void operation(int depth) {
        int choice = random.nextInt(10);
        if (choice == 9 && depth < TXN_DEPTH) {
            txn(depth + 1);
            return;
        }
        int textLength = text.length();
        switch (choice) {
            case 5, 6 -> delete(random.nextInt(4) == 0);
            case 7, 8 -> range();
            default -> put(key());
        }
        text.setLength(textLength); // a transaction's description leaves out its operations
    }

    private void compare() {
        byte[] key = key();
        byte[] end = random.nextInt(4) == 0 ? rangeEnd(key) : RequestWriter.NO_BYTES;
        CompareResult result = CompareResult.get((short) random.nextInt(4));
        switch (random.nextInt(5)) {
            case 0 -> writer.compare(key, end, CompareTarget.VERSION, result, random.nextInt(4));
            case 1 -> writer.compare(key, end, CompareTarget.CREATE, result, pastRevision());
            case 2 -> writer.compare(key, end, CompareTarget.MOD, result, pastRevision());
            case 3 -> writer.compare(key, end, CompareTarget.VALUE, result, 0, value());
            default -> writer.compare(key, end, CompareTarget.LEASE, result, random.nextBoolean() ? leaseId() : 0L);
        }
    }

    private void illFormed() {
        text.append("ill-formed: ");
        byte[] none = RequestWriter.NO_BYTES;
        switch (random.nextInt(8)) {
            case 0 -> {
                text.append("put without key");
                writer.put(none, value(), 0, 0);
            }
            case 1 -> {
                text.append("put with a value and ignore_value");
                writer.put(key(), new byte[] {1}, 0, RequestWriter.IGNORE_VALUE);
            }
            case 2 -> {
                text.append("put with a lease and ignore_lease");
                writer.put(key(), value(), 7, RequestWriter.IGNORE_LEASE);
            }
            case 3 -> {
                text.append("put with an unknown lease");
                writer.put(key(), value(), MISSING_LEASE, 0);
            }
            case 4 -> {
                text.append("range without key");
                writer.range(none, none, new RangeShape());
            }
            case 5 -> {
                text.append("delete without key");
                writer.delete(none, none, false);
            }
            case 6 -> {
                text.append("txn that puts a key twice");
                byte[] key = key();
                writer.txn(0, 2, 0);
                writer.put(key, value(), 0, 0).put(key, value(), 0, 0);
            }
            default -> {
                text.append("txn with an empty operation");
                writer.txn(0, 1, 0).noOperation();
            }
        }
    }

    private byte[] key() {
        return key(random.nextInt(options.keyCount));
    }

    static byte[] key(int number) {
        return switch (number) {
            case 3 -> new byte[] {0};
            case 5 -> new byte[] {'k', 0, 0, (byte) 0xFF};
            case 7 -> longKey();
            default -> ((number < 10 ? "k00" : number < 100 ? "k0" : "k") + number).getBytes(StandardCharsets.US_ASCII);
        };
    }

    private static byte[] longKey() {
        byte[] key = new byte[300];
        Arrays.fill(key, (byte) 'x');
        return key;
    }

    private byte[] rangeEnd(byte[] from) {
        return switch (random.nextInt(6)) {
            case 0 -> NO_END;
            case 1 -> prefixEnd(from);
            default -> key();
        };
    }

    static byte[] prefixEnd(byte[] prefix) {
        byte[] end = prefix.clone();
        end[end.length - 1]++;
        return end;
    }

    /** Keeps deletes away from the keys of exactly-once clients, which rely on being the only writer. */
    private byte[] spare(byte[] end) {
        byte[] spared = options.sparedFrom;
        boolean reaches = spared != null && (Arrays.equals(end, NO_END) || Arrays.compareUnsigned(end, spared) > 0);
        return reaches ? spared : end;
    }

    private byte[] value() {
        if (options.hasIndexes) {
            return SimLabels.value(random, random.nextInt(options.valueLengthMax + 1));
        }
        byte[] value = new byte[random.nextInt(options.valueLengthMax + 1)];
        long fill = random.nextLong();
        for (int i = 0; i < value.length; i++) {
            value[i] = (byte) (fill >>> (i % 8 * 8) ^ i);
        }
        return value;
    }

    private long leaseId() {
        return 1L + random.nextInt(options.leaseCount);
    }

    private long pastRevision() {
        return Math.max(0, revision - random.nextInt(1 + (int) Math.min(revision + 2, 40)) + random.nextInt(3));
    }

    private void log(String verb, byte[] key, String rest) {
        text.append(verb).append(' ').append(name(key)).append(' ').append(rest);
    }

    /** A key in readable form. */
    public static String name(byte[] key) {
        StringBuilder name = new StringBuilder();
        for (int i = 0; i < Math.min(key.length, 12); i++) {
            name.append(
                    key[i] > ' ' && key[i] < 127
                            ? String.valueOf((char) key[i])
                            : String.format(Locale.ROOT, "\\%02x", key[i]));
        }
        return key.length > 12 ? name + "..." : name.toString();
    }
}
