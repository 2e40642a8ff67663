package io.stele.ctl.keys;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.Page;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.ctl.command.CliContext;
import io.stele.ctl.command.Connection;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * make-mirror: copies all pairs under a prefix to another cluster, then follows every change until an error occurs.
 * With --rev it skips the copy and replays the changes from that revision on, which resumes a stopped mirror. Each
 * source revision becomes one transaction at the destination, unless it exceeds --max-txn-ops. Both connections are
 * reopened when lost, without missing a change; copying a change twice has the same result.
 */
public final class MirrorCommand implements WatchListener {
    private static final long PROGRESS_NS = 30_000_000_000L;

    /** How often a change is sent to an unreachable destination, and the pause between attempts. */
    private static final int ATTEMPTS_MAX = 120;

    private static final long ATTEMPT_NS = 500_000_000L;

    /** The number of pairs read at once. */
    private static final long PAGE = 1000;

    /** The bytes of keys and values in one transaction of the initial copy. */
    private static final int BATCH_BYTES_MAX = 512 * 1024;

    private final Connection source;
    private final Connection destination;
    private final CliContext.Pause pause;
    private final Bytes prefix;
    private final Bytes newPrefix;
    private final int operationsMax;
    private final AtomicLong copied = new AtomicLong();
    private final List<Op> batch = new ArrayList<>();
    private final Set<Bytes> batchKeys = new HashSet<>();
    private final CompletableFuture<CliException> ended = new CompletableFuture<>();
    private int batchBytes;

    private MirrorCommand(
            Connection source,
            Connection destination,
            CliContext.Pause pause,
            Bytes prefix,
            Bytes newPrefix,
            int operationsMax) {
        this.source = source;
        this.destination = destination;
        this.pause = pause;
        this.prefix = prefix;
        this.newPrefix = newPrefix;
        this.operationsMax = operationsMax;
    }

    public static int run(Invocation invocation) {
        List<String> arguments = invocation.arguments();
        if (arguments.size() != 1) {
            throw Invocation.badArguments("make-mirror takes one destination argument");
        }
        String prefix = invocation.text("prefix");
        String newPrefix = invocation.text("dest-prefix");
        boolean withoutPrefix = invocation.flag("no-dest-prefix");
        if (withoutPrefix && !newPrefix.isEmpty()) {
            throw Invocation.badArguments(
                    "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
        }
        long operationsMax = invocation.number("max-txn-ops");
        if (operationsMax < 1 || operationsMax > Integer.MAX_VALUE) {
            throw Invocation.badArguments("--max-txn-ops must be at least 1");
        }
        MirrorCommand mirror = new MirrorCommand(
                invocation.connection(),
                invocation.destination(List.of(arguments.get(0).split(","))),
                invocation.runner().context().pause(),
                Octets.toBytes(prefix),
                Octets.toBytes(newPrefix.isEmpty() && !withoutPrefix ? prefix : newPrefix),
                (int) operationsMax);
        mirror.printProgress(invocation.console());
        throw mirror.copy(invocation.number("rev"));
    }

    private void printProgress(Console console) {
        Thread thread = new Thread(
                () -> {
                    while (true) {
                        pause.forNs(PROGRESS_NS);
                        console.println(String.valueOf(copied.get()));
                        console.flush();
                    }
                },
                "progress");
        thread.setDaemon(true);
        thread.start();
    }

    /** Mirrors until an error occurs, and returns that. */
    private CliException copy(long revision) {
        long next = revision > 1 ? revision : copyAll() + 1;
        source.client().watch().watch(prefix, WatchOptions.DEFAULT.withPrefix().withStartRevision(next), this);
        return ended.join();
    }

    /** Copies all pairs at one revision, and returns that revision. */
    private long copyAll() {
        Page page = await(source.client()
                .kv()
                .page(prefix, GetOptions.DEFAULT.withPrefix().withLimit(PAGE)));
        while (true) {
            for (KeyValue pair : page.pairs()) {
                if (batchBytes + pair.key().length() + pair.value().length() > BATCH_BYTES_MAX) {
                    commit();
                }
                put(pair);
            }
            if (!page.hasNext()) {
                commit();
                return page.revision();
            }
            page = await(page.next());
        }
    }

    /** Receives complete revisions, in order. */
    @Override
    public void onEvents(WatchEvents events) {
        try {
            long revision = 0;
            for (WatchEvent event : events.events()) {
                if (event.pair().modRevision() != revision) {
                    commit();
                    revision = event.pair().modRevision();
                }
                if (event.isDelete()) {
                    Bytes key = renamed(event.pair().key());
                    add(key, Op.delete(key), 0);
                } else {
                    put(event.pair());
                }
            }
            commit();
        } catch (CliException e) {
            ended.complete(e);
        }
    }

    @Override
    public void onEnd(WatchEnd end) {
        ended.complete(new CliException(
                CliException.ERROR,
                end.compactRevision() > 0
                        ? "etcdserver: mvcc: required revision has been compacted"
                        : Octets.utf8(end.text())));
    }

    private void put(KeyValue pair) {
        Bytes key = renamed(pair.key());
        add(key, Op.put(key, pair.value()), key.length() + pair.value().length());
    }

    private void add(Bytes key, Op operation, int bytes) {
        if (batch.size() == operationsMax || !batchKeys.add(key)) { // nested transactions may change a key twice
            commit();
            batchKeys.add(key);
        }
        batch.add(operation);
        batchBytes += bytes;
    }

    private void commit() {
        if (batch.isEmpty()) {
            return;
        }
        send();
        copied.addAndGet(batch.size());
        batch.clear();
        batchKeys.clear();
        batchBytes = 0;
    }

    /**
     * Retries while the destination is unreachable. That is safe because writes are numbered in a session: a late first
     * attempt cannot undo later writes.
     */
    private void send() {
        for (int attempt = 1; true; attempt++) {
            try {
                await(destination.client().kv().commit(new Op.Txn(List.of(), List.copyOf(batch), List.of())));
                return;
            } catch (CliException e) {
                if (!e.isTransient() || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                pause.forNs(ATTEMPT_NS);
            }
        }
    }

    private Bytes renamed(Bytes key) {
        return newPrefix.plus(key.from(prefix.length()));
    }
}
