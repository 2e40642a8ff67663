package io.stele.ctl.keys;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.Bytes;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.KvClient;
import io.stele.client.Op;
import io.stele.client.Page;
import io.stele.client.PutOptions;
import io.stele.client.TxnResult;
import io.stele.ctl.command.Command;
import io.stele.ctl.command.Connection;
import io.stele.ctl.command.Flag;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.command.Security;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.CompareResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * {@code undelete}: puts back the keys under a prefix that existed at a revision and are missing now.
 *
 * <p>Each key is written by a transaction that requires it to be absent, so no later write is overwritten, and the
 * command can be run again. A key keeps its lease, and is skipped if that lease has ended. Each skipped
 * key is named.
 */
public final class UndeleteCommand {
    private static final int PAGE_KEYS_MAX = 256;
    private static final long READ_BYTES_MAX = 8 * 1024 * 1024;

    /** Within the default {@code --max-txn-ops} and {@code --max-request-bytes}. */
    private static final int BATCH_KEYS_MAX = 64;

    private static final int BATCH_BYTES_MAX = 256 * 1024;
    private static final int KNOWN_LEASES_MAX = 65_536;
    private static final long KEYS_PER_REPORT = 10_000;

    private final Connection source;
    private final Connection destination;
    private final Console console;
    private final boolean isDryRun;
    private final Map<Long, Boolean> isLeaseAlive = new HashMap<>();
    private final List<KeyValue> batch = new ArrayList<>();
    private int keysPerRead = PAGE_KEYS_MAX;
    private int batchBytes;
    private long seenCount;
    private long restoredCount;
    private long existingCount;
    private long expiredCount;
    private long oversizedCount;

    private UndeleteCommand(Connection source, Connection destination, Console console, boolean isDryRun) {
        this.source = source;
        this.destination = destination;
        this.console = console;
        this.isDryRun = isDryRun;
    }

    public static Command command() {
        return new Command("undelete [options] <prefix> [destination]", "Puts back the missing keys under a prefix")
                .flags(
                        Flag.number("rev", "revision to take the keys from; 0 for the newest, with a destination"),
                        Flag.bool("dry-run", "print the keys that would be put back, and change nothing"))
                .flags(Security.flags(Security.DESTINATION))
                .does(UndeleteCommand::run);
    }

    private static int run(Invocation invocation) {
        List<String> arguments = invocation.arguments();
        if (arguments.isEmpty() || arguments.size() > 2) {
            throw Invocation.badArguments("undelete takes a prefix, and optionally the endpoints of a destination");
        }
        long revision = invocation.number("rev");
        if (revision < 0 || (revision == 0 && arguments.size() == 1)) {
            throw Invocation.badArguments("undelete needs --rev, the last revision before the deletion");
        }
        Connection source = invocation.connection();
        Connection destination = arguments.size() == 1
                ? source
                : invocation.destination(List.of(arguments.get(1).split(",")));
        return new UndeleteCommand(source, destination, invocation.console(), invocation.flag("dry-run"))
                .copy(arguments.get(0), revision);
    }

    private int copy(String prefix, long wantedRevision) {
        GetOptions keys = GetOptions.DEFAULT
                .withPrefix()
                .withRevision(wantedRevision)
                .withKeysOnly()
                .withLimit(PAGE_KEYS_MAX);
        Page page = await(source.client().kv().page(Octets.toBytes(prefix), keys));
        long revision = page.revision();
        copyValues(page);
        while (page.hasNext()) {
            page = await(page.next());
            copyValues(page);
        }
        flush();
        console.println((isDryRun ? "would put back " : "put back ") + restoredCount + " keys from revision " + revision
                + "; left " + existingCount + " that exist; skipped " + expiredCount + " whose lease has ended"
                + (oversizedCount == 0 ? "" : " and " + oversizedCount + " that are too large"));
        return oversizedCount == 0 ? 0 : CliException.ERROR;
    }

    /** Keeps a bounded number of bytes of each reply, so that long values do not fill the heap. */
    private void copyValues(Page page) {
        List<KeyValue> keys = page.pairs();
        for (int done = 0; done < keys.size(); ) {
            Bytes last = keys.get(Math.min(keys.size(), done + keysPerRead) - 1).key();
            GetOptions range = GetOptions.DEFAULT.withRange(last.plus("\0")).withRevision(page.revision());
            List<KeyValue> pairs = new ArrayList<>();
            AtomicLong bytes = new AtomicLong();
            await(source.client().kv().stream(keys.get(done).key(), range, pair -> {
                if (bytes.getAndAdd(pair.valueLength()) < READ_BYTES_MAX) {
                    pairs.add(pair.copy());
                }
            }));
            if (pairs.isEmpty()) {
                throw new CliException(
                        CliException.ERROR, "revision " + page.revision() + " has changed in the source");
            }
            keysPerRead = bytes.get() >= READ_BYTES_MAX ? pairs.size() : Math.min(PAGE_KEYS_MAX, 2 * keysPerRead);
            done += pairs.size();
            pairs.forEach(this::add);
        }
    }

    private void add(KeyValue pair) {
        if (++seenCount % KEYS_PER_REPORT == 0) {
            console.complain(seenCount + " keys read");
        }
        if (pair.lease() != 0 && !isAlive(pair.lease())) {
            skipExpired(pair);
            return;
        }
        int bytes = 3 * pair.key().length() + pair.value().length();
        if (batch.size() == BATCH_KEYS_MAX || batchBytes + bytes > BATCH_BYTES_MAX) {
            flush();
        }
        batch.add(pair);
        batchBytes += bytes;
    }

    private void flush() {
        List<KeyValue> pairs = List.copyOf(batch);
        batch.clear();
        batchBytes = 0;
        putBack(pairs);
    }

    /** Halves a batch that exceeds the destination's limits. */
    private void putBack(List<KeyValue> pairs) {
        List<KeyValue> pending = pairs;
        while (!pending.isEmpty()) {
            try {
                pending = isDryRun ? printMissing(pending) : write(pending);
            } catch (CliException e) {
                if (!exceedsLimit(e)) {
                    pending = withoutEndedLeases(pending, e);
                } else if (pending.size() > 1) {
                    putBack(pending.subList(0, pending.size() / 2));
                    pending = pending.subList(pending.size() / 2, pending.size());
                } else {
                    pending = putAlone(pending.get(0));
                }
            }
        }
    }

    private static boolean exceedsLimit(CliException failure) {
        return failure.is(ApiError.REQUEST_TOO_LARGE) || failure.is(ApiError.TOO_MANY_OPERATIONS);
    }

    /**
     * For a pair that fits a put but no transaction. If another client creates the key just before the put, its
     * value is written again.
     */
    private List<KeyValue> putAlone(KeyValue pair) {
        try {
            if (await(destination.client().kv().get(pair.key(), GetOptions.DEFAULT.withCountOnly()))
                            .count()
                    > 0) {
                existingCount++;
                return List.of();
            }
            if (isDryRun) {
                console.println(Octets.of(pair.key()));
            }
            KeyValue overwritten = isDryRun ? null : put(pair);
            if (overwritten == null) {
                restoredCount++;
            } else {
                put(overwritten);
                existingCount++;
                console.complain(Octets.of(pair.key()) + " was created meanwhile; wrote its new value again");
            }
        } catch (CliException e) {
            if (!exceedsLimit(e)) {
                return withoutEndedLeases(List.of(pair), e);
            }
            oversizedCount++;
            console.complain("skipped " + Octets.of(pair.key()) + ": its value of "
                    + pair.value().length() + " bytes exceeds the destination's --max-request-bytes");
        }
        return List.of();
    }

    /**
     * Returns the pair that it has replaced, or null. If the lease would make the put too long, a second put attaches
     * it.
     */
    private KeyValue put(KeyValue pair) {
        KvClient kv = destination.client().kv();
        PutOptions leased = PutOptions.DEFAULT.withLease(pair.lease());
        try {
            return await(kv.put(pair.key(), pair.value(), leased.withPrevious()))
                    .previous();
        } catch (CliException e) {
            if (!exceedsLimit(e)) {
                throw e;
            }
        }
        long revision = await(kv.put(pair.key(), pair.value())).header().revision();
        GetResult before = await(kv.get(pair.key(), GetOptions.DEFAULT.withRevision(revision - 1)));
        if (pair.lease() != 0) {
            await(kv.put(pair.key(), Bytes.EMPTY, leased.withIgnoreValue()));
        }
        return before.pairs().isEmpty() ? null : before.pairs().get(0);
    }

    private void skipExpired(KeyValue pair) {
        expiredCount++;
        console.complain(
                "skipped " + Octets.of(pair.key()) + ": its lease " + Long.toHexString(pair.lease()) + " has ended");
    }

    /** Returns the keys that are left to write. */
    private List<KeyValue> write(List<KeyValue> pairs) {
        List<Compare> allAbsent = pairs.stream()
                .map(pair -> Compare.createRevision(pair.key(), CompareResult.EQUAL, 0))
                .toList();
        List<Op> puts = pairs.stream()
                .map(pair -> Op.put(pair.key(), pair.value(), PutOptions.DEFAULT.withLease(pair.lease())))
                .toList();
        TxnResult reply = txn(allAbsent, puts, counts(pairs));
        if (reply.succeeded()) {
            restoredCount += pairs.size();
            return List.of();
        }
        return missing(pairs, reply);
    }

    /** A lease may end after it was looked up. Any other failure ends the command. */
    private List<KeyValue> withoutEndedLeases(List<KeyValue> pairs, CliException failure) {
        isLeaseAlive.clear();
        List<KeyValue> alive = failure.isTransient()
                ? pairs
                : pairs.stream()
                        .filter(pair -> pair.lease() == 0 || isAlive(pair.lease()))
                        .toList();
        if (alive.size() == pairs.size()) {
            throw failure;
        }
        pairs.stream().filter(pair -> !alive.contains(pair)).forEach(this::skipExpired);
        return alive;
    }

    private List<KeyValue> printMissing(List<KeyValue> pairs) {
        for (KeyValue pair : missing(pairs, txn(List.of(), counts(pairs), List.of()))) {
            console.println(Octets.of(pair.key()));
            restoredCount++;
        }
        return List.of();
    }

    private List<KeyValue> missing(List<KeyValue> pairs, TxnResult counts) {
        List<KeyValue> missing = new ArrayList<>();
        for (int i = 0; i < pairs.size(); i++) {
            if (((GetResult) counts.results().get(i)).count() == 0) {
                missing.add(pairs.get(i));
            }
        }
        existingCount += pairs.size() - missing.size();
        return missing;
    }

    private boolean isAlive(long lease) {
        if (isLeaseAlive.size() == KNOWN_LEASES_MAX) {
            isLeaseAlive.clear();
        }
        return isLeaseAlive.computeIfAbsent(
                lease,
                id -> await(destination.client().lease().timeToLive(id, false)).ttl() >= 0);
    }

    private static List<Op> counts(List<KeyValue> pairs) {
        return pairs.stream()
                .map(pair -> Op.get(pair.key(), GetOptions.DEFAULT.withCountOnly()))
                .toList();
    }

    private TxnResult txn(List<Compare> compares, List<Op> success, List<Op> failure) {
        return await(destination.client().kv().commit(new Op.Txn(compares, success, failure)));
    }
}
