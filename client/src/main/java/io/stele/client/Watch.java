package io.stele.client;

import io.stele.client.internal.GuardedFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** An open watch. After a lost connection it resumes on any member at the first undelivered revision. */
public final class Watch implements AutoCloseable {
    /** Where it stands with the server; of the watch thread. */
    enum State {
        /** The server does not know of it. */
        ABSENT,
        /** The server was asked to create it. */
        ASKED,
        /** Events come. */
        ACTIVE,
        /** The server was told to forget it, until it is resumed. */
        PAUSED,
        ENDED
    }

    /** Another one after each pause, so that what the server sent before it is not taken for what it sends after. */
    long watchId;

    final Bytes key;
    final WatchOptions options;
    final WatchListener listener;
    State state = State.ABSENT;

    /** The auth token with which the watch was last created. */
    Authenticator.Token authToken;

    int tokenRefreshCount;

    /** The client's restore count when this watch's revisions were determined. */
    volatile long restoreCount;

    private boolean isDisconnected;

    /** Events of a revision of which more are to come. */
    private final List<WatchEvent> open = new ArrayList<>();

    /** How many events of the next revision the listener has got already, in fragments. */
    private int toldCount;

    /** How many of these are still to come again, after a loss. */
    private int repeatedCount;

    private final WatchClient client;
    private final CompletableFuture<Long> created;
    private volatile long nextRevision;

    /** How often a pause was asked for, by any thread. */
    private final AtomicLong pausesAsked = new AtomicLong();
    /** How many of these the watch thread knows of; of that thread. */
    private long pausesSeen;

    Watch(WatchClient client, long watchId, Bytes key, WatchOptions options, WatchListener listener) {
        this.client = client;
        created = new GuardedFuture<>(this::inListenerThread);
        this.watchId = watchId;
        this.key = key;
        this.options = options;
        this.listener = listener;
        nextRevision = options.startRevision();
    }

    /** Completes with the store revision when a server has created the watch, or fails if it is rejected. */
    public CompletableFuture<Long> created() {
        return created;
    }

    /** Whether the caller is the thread that delivers this watch's events, and so must not wait for them. */
    public boolean inListenerThread() {
        return client.inOwnThread();
    }

    /** Returns the first undelivered revision; 0 until a watch without a start revision has been created. */
    public long nextRevision() {
        return nextRevision;
    }

    /**
     * Stops delivery until {@link #resume}. Missed events are then read from history, unless they have been compacted.
     * A listener call that has already begun may finish after this returns.
     */
    public void pause() {
        client.pause(this);
    }

    /** Continues delivery after {@link #pause}. */
    public void resume() {
        client.resume(this);
    }

    /**
     * Asks for a call of this watch's {@link WatchListener#onProgress}. There is none if the watch is paused, ended or
     * disconnected, or if the member has not reached the watch's revision.
     */
    public void requestProgress() {
        client.requestProgress(this);
    }

    /** Cancels the watch. Apart from a call that has already begun, the listener receives only {@code onEnd}. */
    @Override
    public void close() {
        client.cancel(this);
    }

    // ---- watch thread

    void onCreated(long revision) {
        state = State.ACTIVE;
        tokenRefreshCount = 0;
        if (nextRevision == 0) {
            nextRevision = revision + 1;
        }
        if (created.complete(revision)) {
            listener.onCreated(revision);
        }
        if (isDisconnected) {
            isDisconnected = false;
            listener.onReconnected();
        }
    }

    /** The connection has ended. */
    void onDisconnected() {
        onLost();
        if (state == State.ABSENT && !isDisconnected && pausesSeen == pausesAsked.get()) {
            isDisconnected = true;
            listener.onDisconnected();
        }
    }

    /** The server knows nothing of it any more. */
    void onLost() {
        open.clear();
        repeatedCount = toldCount;
        if (state == State.ASKED || state == State.ACTIVE) {
            state = State.ABSENT;
        }
    }

    void askPause() {
        pausesAsked.incrementAndGet();
    }

    void onPauseSeen() {
        pausesSeen++;
    }

    /**
     * Whether the listener is to hear of what comes. What it does not hear of while a pause is asked for but not seen
     * comes again: the pause to be seen makes the watch another one, which begins where the listener is.
     */
    private boolean isWanted() {
        return state == State.ACTIVE && pausesSeen == pausesAsked.get();
    }

    void onEvents(WatchEvents batch) {
        if (!isWanted()) {
            return; // sent before the server heard that they are not wanted
        }
        if (options.fragments()) {
            deliverFragment(batch);
        } else if (open.isEmpty() && !batch.isFragment()) {
            if (!batch.events().isEmpty()) {
                deliver(batch.header(), batch.events(), false);
            }
        } else {
            gather(batch);
        }
    }

    /** Keeps what belongs to a revision that is not complete, and delivers the rest. */
    private void gather(WatchEvents batch) {
        open.addAll(batch.events());
        if (open.isEmpty()) {
            return;
        }
        long last = open.get(open.size() - 1).pair().modRevision();
        int complete = open.size();
        while (batch.isFragment()
                && complete > 0
                && open.get(complete - 1).pair().modRevision() == last) {
            complete--;
        }
        if (complete > 0) {
            List<WatchEvent> whole = List.copyOf(open.subList(0, complete));
            open.subList(0, complete).clear();
            deliver(batch.header(), whole, false);
        }
    }

    /** Passes on what the listener has not got, and the end of a revision even if nothing comes with it. */
    private void deliverFragment(WatchEvents batch) {
        int repeated = Math.min(repeatedCount, batch.events().size());
        repeatedCount -= repeated;
        List<WatchEvent> events =
                batch.events().subList(repeated, batch.events().size());
        if (!events.isEmpty()) {
            long last = events.get(events.size() - 1).pair().modRevision();
            int before = last == nextRevision ? toldCount : 0;
            toldCount = batch.isFragment() ? before + countOf(last, events) : 0;
            deliver(batch.header(), events, batch.isFragment());
        } else if (toldCount > 0 && !batch.isFragment()) {
            toldCount = 0;
            long ended = nextRevision;
            nextRevision = ended + 1;
            tell(batch.header(), ended, events, false);
        }
    }

    private static int countOf(long revision, List<WatchEvent> events) {
        int first = events.size();
        while (first > 0 && events.get(first - 1).pair().modRevision() == revision) {
            first--;
        }
        return events.size() - first;
    }

    private void deliver(Header header, List<WatchEvent> events, boolean isFragment) {
        if (events.isEmpty()) {
            return;
        }
        long first = events.get(0).pair().modRevision();
        long last = events.get(events.size() - 1).pair().modRevision();
        assert first >= nextRevision : "revision " + first + " where " + nextRevision + " is next";
        nextRevision = isFragment ? last : last + 1;
        tell(header, last, events, isFragment);
    }

    private void tell(Header header, long revision, List<WatchEvent> events, boolean isFragment) {
        listener.onEvents(new WatchEvents(
                new Header(header.clusterId(), header.memberId(), revision, header.raftTerm()), events, isFragment));
    }

    /** Whether part of a revision has come, and part has not. */
    private boolean isWithinRevision() {
        return !open.isEmpty() || toldCount > 0;
    }

    void onProgress(Header upTo) {
        if (isWanted() && !isWithinRevision() && upTo.revision() + 1 >= nextRevision) {
            onBookmark(upTo.revision());
            listener.onProgress(upTo);
        }
    }

    /** Nothing up to this revision is still to come: where it goes on after a loss, whatever the last event was. */
    void onBookmark(long revision) {
        if (isWanted() && !isWithinRevision() && revision >= nextRevision) {
            nextRevision = revision + 1;
        }
    }

    void onEnd(WatchEnd end) {
        if (state == State.ENDED) {
            return;
        }
        state = State.ENDED;
        open.clear();
        created.completeExceptionally(WatchClient.failure(end));
        listener.onEnd(end);
    }
}
