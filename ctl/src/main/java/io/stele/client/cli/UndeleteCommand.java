package io.stele.client.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * {@code undelete}: puts back the keys under a prefix that existed at a revision and are missing now.
 *
 * <p>Each key is written by a transaction that requires it to be absent, so no later write is overwritten, and the
 * command can be run again. A key keeps its lease, and is skipped if that lease has ended.
 */
final class UndeleteCommand {
    private static final long PAGE = 256;

    /** Within the default {@code --max-txn-ops} and {@code --max-request-bytes}. */
    private static final int BATCH_KEYS_MAX = 64;

    private static final int BATCH_BYTES_MAX = 256 * 1024;
    private static final int KNOWN_LEASES_MAX = 65_536;
    private static final long KEYS_PER_REPORT = 10_000;

    private final Store source;
    private final Store destination;
    private final Console console;
    private final boolean isDryRun;
    private final Map<Long, Boolean> isLeaseAlive = new HashMap<>();
    private final List<Reply.Pair> batch = new ArrayList<>();
    private int batchBytes;
    private long seenCount;
    private long restoredCount;
    private long existingCount;
    private long expiredCount;

    private UndeleteCommand(Store source, Store destination, Console console, boolean isDryRun) {
        this.source = source;
        this.destination = destination;
        this.console = console;
        this.isDryRun = isDryRun;
    }

    static Command command() {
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
        Store source = invocation.store();
        Store destination = arguments.size() == 1
                ? source
                : invocation.destinationStore(List.of(arguments.get(1).split(",")));
        new UndeleteCommand(source, destination, invocation.console(), invocation.flag("dry-run"))
                .copy(arguments.get(0), revision);
        return 0;
    }

    private void copy(String prefix, long wantedRevision) {
        String end = prefix.isEmpty() ? Operation.NO_END : Operation.prefixEnd(prefix);
        String from = prefix.isEmpty() ? Operation.NO_END : prefix;
        long revision = wantedRevision;
        boolean hasMore = true;
        while (hasMore) {
            Reply.Range page = source.range(range(from, end, revision, false));
            revision = revision == 0 ? page.header().revision() : revision;
            for (Reply.Pair pair : page.pairs()) {
                add(pair);
                from = pair.key() + '\0';
            }
            hasMore = page.more();
        }
        flush();
        console.println((isDryRun ? "would put back " : "put back ") + restoredCount + " keys from revision " + revision
                + "; left " + existingCount + " that exist; skipped " + expiredCount + " whose lease has ended");
    }

    private void add(Reply.Pair pair) {
        if (++seenCount % KEYS_PER_REPORT == 0) {
            console.complain(seenCount + " keys read");
        }
        if (pair.lease() != 0 && !isAlive(pair.lease())) {
            expiredCount++;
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
        List<Reply.Pair> pending = List.copyOf(batch);
        batch.clear();
        batchBytes = 0;
        while (!pending.isEmpty()) {
            pending = isDryRun ? printMissing(pending) : write(pending);
        }
    }

    /** Returns the keys that are left to write. */
    private List<Reply.Pair> write(List<Reply.Pair> pairs) {
        List<Comparison> allAbsent = pairs.stream()
                .map(pair -> new Comparison(Comparison.Target.CREATE, pair.key(), Comparison.Relation.EQUAL, "0", 0))
                .toList();
        List<Operation> puts = pairs.stream()
                .<Operation>map(pair -> new Operation.Put(pair.key(), pair.value(), pair.lease(), false, false, false))
                .toList();
        Reply.Txn reply;
        try {
            reply = destination.txn(allAbsent, puts, counts(pairs));
        } catch (CliException e) {
            return withoutEndedLeases(pairs, e);
        }
        if (reply.succeeded()) {
            restoredCount += pairs.size();
            return List.of();
        }
        return missing(pairs, reply);
    }

    /** A lease may end after it was looked up. Any other failure ends the command. */
    private List<Reply.Pair> withoutEndedLeases(List<Reply.Pair> pairs, CliException failure) {
        isLeaseAlive.clear();
        List<Reply.Pair> alive = failure.isTransient()
                ? pairs
                : pairs.stream()
                        .filter(pair -> pair.lease() == 0 || isAlive(pair.lease()))
                        .toList();
        if (alive.size() == pairs.size()) {
            throw failure;
        }
        expiredCount += pairs.size() - alive.size();
        return alive;
    }

    private List<Reply.Pair> printMissing(List<Reply.Pair> pairs) {
        for (Reply.Pair pair : missing(pairs, destination.txn(List.of(), counts(pairs), List.of()))) {
            console.println(pair.key());
            restoredCount++;
        }
        return List.of();
    }

    private List<Reply.Pair> missing(List<Reply.Pair> pairs, Reply.Txn counts) {
        List<Reply.Pair> missing = new ArrayList<>();
        for (int i = 0; i < pairs.size(); i++) {
            if (((Reply.Range) counts.replies().get(i)).count() == 0) {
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
                lease, id -> destination.leaseTimeToLive(id, false).ttl() >= 0);
    }

    private static List<Operation> counts(List<Reply.Pair> pairs) {
        return pairs.stream()
                .<Operation>map(pair -> range(pair.key(), "", 0, true))
                .toList();
    }

    private static Operation.Range range(String key, String end, long revision, boolean countOnly) {
        return new Operation.Range(
                key,
                end,
                revision,
                PAGE,
                Operation.Order.NONE,
                Operation.Target.KEY,
                new Operation.Bounds(0, 0, 0, 0),
                new Operation.Form(false, countOnly, false));
    }
}
