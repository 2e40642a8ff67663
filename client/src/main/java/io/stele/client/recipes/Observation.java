package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.SteleException;
import io.stele.client.Watch;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.protocol.codec.ErrorCode;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A running {@link Election#observe}. Close it to stop the notifications. */
public final class Observation implements AutoCloseable {
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final System.Logger LOG = System.getLogger(Observation.class.getName());

    private final ClientView client;
    private final Bytes prefix;
    private final Consumer<KeyValue> listener;

    /** The candidates by create revision. The first is the leader. */
    private final TreeMap<Long, KeyValue> candidates = new TreeMap<>();

    private @Nullable KeyValue seen;
    private @Nullable Watch watch;
    private boolean isClosed;
    private boolean isFailing;

    Observation(ClientView client, Bytes prefix, Consumer<KeyValue> listener) {
        this.client = client;
        this.prefix = prefix;
        this.listener = listener;
        read();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed read is retried
    private void read() {
        if (isClosed()) {
            return;
        }
        long restoreCount = client.restoreCount();
        client.kv().get(prefix, GetOptions.DEFAULT.withPrefix()).whenComplete((found, failure) -> {
            if (found != null) {
                // Not on this thread: the listener may block, and would then wait for its own thread.
                Internals.scheduler(client).execute(() -> begin(found, restoreCount));
            } else if (!isEnd(failure)) {
                readLater(failure.getMessage());
            }
        });
    }

    private synchronized void readLater(@Nullable String error) {
        if (!isFailing) {
            isFailing = true;
            LOG.log(System.Logger.Level.WARNING, "cannot observe election {0}, retrying: {1}", prefix, error);
        }
        Internals.scheduler(client).after(PAUSE_NS, this::read);
    }

    /** Whether the client was closed. */
    private static boolean isEnd(Throwable failure) {
        return Failures.cause(failure) instanceof SteleException e && e.code() == ErrorCode.CANCELLED;
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    private synchronized void begin(GetResult found, long restoreCount) {
        if (isClosed) {
            return;
        }
        candidates.clear();
        found.pairs().forEach(pair -> candidates.put(pair.createRevision(), pair));
        notifyListener();
        WatchOptions options = WatchOptions.DEFAULT
                .withPrefix()
                .withStartRevision(found.header().revision() + 1);
        try {
            watch = client.watch(prefix, options, new Changes());
        } catch (IllegalStateException closed) {
            isClosed = true;
            return;
        }
        if (restoreCount != client.restoreCount()) { // the candidates may predate the restore
            watch.close();
            Internals.scheduler(client).execute(this::read);
        }
    }

    private synchronized void apply(WatchEvents events) {
        for (WatchEvent event : events.events()) {
            KeyValue pair = event.pair();
            if (event.isDelete()) {
                candidates.values().removeIf(candidate -> candidate.key().equals(pair.key()));
            } else {
                candidates.put(pair.createRevision(), pair);
            }
            notifyListener();
        }
    }

    /** Receives the calls of the observation's watch. */
    private final class Changes implements WatchListener {
        @Override
        public void onEvents(WatchEvents events) {
            apply(events);
        }

        @Override
        public void onCreated(long revision) {
            synchronized (Observation.this) {
                isFailing = false;
            }
        }

        @Override
        public void onEnd(WatchEnd end) {
            switch (end.cause()) {
                case COMPACTED -> read();
                case REFUSED -> readLater(end.text());
                case CANCELED, CLOSED -> {}
            }
        }
    }

    /** A candidate's key is created on one lease and then moved to its session's, which is no proclamation. */
    private static boolean isMove(@Nullable KeyValue before, KeyValue after) {
        return before != null
                && before.createRevision() == after.createRevision()
                && before.key().equals(after.key())
                && before.lease() != after.lease()
                && before.value().equals(after.value());
    }

    private void notifyListener() {
        KeyValue leader = candidates.isEmpty() ? null : candidates.firstEntry().getValue();
        boolean isChange = leader != null && !leader.equals(seen) && !isMove(seen, leader);
        seen = leader == null ? seen : leader;
        if (isChange && !isClosed) {
            try {
                listener.accept(leader);
            } catch (RuntimeException e) {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "an election listener threw an exception",
                        e); // the listener is still called for the next leader
            }
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (watch != null) {
            watch.close();
        }
    }
}
