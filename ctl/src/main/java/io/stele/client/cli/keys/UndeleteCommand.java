package io.stele.client.cli.keys;

import static io.stele.client.cli.command.Connection.await;

import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.Page;
import io.stele.client.PutOptions;
import io.stele.client.TxnResult;
import io.stele.client.cli.command.Command;
import io.stele.client.cli.command.Connection;
import io.stele.client.cli.command.Flag;
import io.stele.client.cli.command.Invocation;
import io.stele.client.cli.command.Security;
import io.stele.client.cli.text.CliException;
import io.stele.client.cli.text.Console;
import io.stele.client.cli.text.Octets;
import io.stele.transport.codec.CompareResult;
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
public final class UndeleteCommand {
    private static final long PAGE = 256;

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
    private int batchBytes;
    private long seenCount;
    private long restoredCount;
    private long existingCount;
    private long expiredCount;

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
        new UndeleteCommand(source, destination, invocation.console(), invocation.flag("dry-run"))
                .copy(arguments.get(0), revision);
        return 0;
    }

    private void copy(String prefix, long wantedRevision) {
        Page page = await(source.client()
                .kv()
                .page(
                        Octets.toBytes(prefix),
                        GetOptions.DEFAULT
                                .withPrefix()
                                .withRevision(wantedRevision)
                                .withLimit(PAGE)));
        long revision = page.revision();
        page.pairs().forEach(this::add);
        while (page.hasNext()) {
            page = await(page.next());
            page.pairs().forEach(this::add);
        }
        flush();
        console.println((isDryRun ? "would put back " : "put back ") + restoredCount + " keys from revision " + revision
                + "; left " + existingCount + " that exist; skipped " + expiredCount + " whose lease has ended");
    }

    private void add(KeyValue pair) {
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
        List<KeyValue> pending = List.copyOf(batch);
        batch.clear();
        batchBytes = 0;
        while (!pending.isEmpty()) {
            pending = isDryRun ? printMissing(pending) : write(pending);
        }
    }

    /** Returns the keys that are left to write. */
    private List<KeyValue> write(List<KeyValue> pairs) {
        List<Compare> allAbsent = pairs.stream()
                .map(pair -> Compare.createRevision(pair.key(), CompareResult.EQUAL, 0))
                .toList();
        List<Op> puts = pairs.stream()
                .map(pair -> Op.put(pair.key(), pair.value(), PutOptions.DEFAULT.withLease(pair.lease())))
                .toList();
        TxnResult reply;
        try {
            reply = txn(allAbsent, puts, counts(pairs));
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
        expiredCount += pairs.size() - alive.size();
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
