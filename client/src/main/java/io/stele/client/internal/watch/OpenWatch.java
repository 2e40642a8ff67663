package io.stele.client.internal.watch;

import io.stele.client.Bytes;
import io.stele.client.Header;
import io.stele.client.SteleException;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.internal.GuardedFuture;
import io.stele.client.internal.request.Authenticator;
import io.stele.client.internal.value.WatchFields;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** The state of one watch, which delivers each event once and in order. {@code Watch} is its handle. */
public final class OpenWatch {
    /** The watch's state on the server. Used only by the watch thread. */
    enum State {
        /** Not registered on the server. */
        ABSENT,
        /** The create request is pending. */
        CREATING,
        /** Events are being delivered. */
        ACTIVE,
        /** Cancelled on the server until it is resumed. */
        PAUSED,
        ENDED
    }

    /** Changes after each pause, so that events sent before the pause are not mistaken for later ones. */
    long watchId;

    final Bytes key;
    final WatchFields options;
    final WatchListener listener;
    State state = State.ABSENT;

    /** The auth token with which the watch was last created. */
    Authenticator.Token authToken = Authenticator.Token.NONE;

    int tokenRefreshCount;

    /** The client's restore count when this watch's revisions were determined. */
    volatile long restoreCount;

    public volatile boolean isOnEtcd;

    private boolean isDisconnected;

    /** The buffered events of an incomplete revision. */
    private final List<WatchEvent> incomplete = new ArrayList<>();

    /** How many events of the incomplete revision the listener has already received, as fragments. */
    private int deliveredCount;

    /** How many of those the server will send again after a reconnection. */
    private int repeatedCount;

    private final Watches client;
    private final CompletableFuture<Long> created;
    private final CompletableFuture<WatchEnd> ended;
    private volatile long nextRevision;

    /** The number of pause requests, from any thread. */
    private final AtomicLong pausesRequested = new AtomicLong();
    /** The number of pause requests that the watch thread has processed. Used only by that thread. */
    private long pausesSeen;

    public OpenWatch(Watches client, long watchId, Bytes key, WatchFields options, WatchListener listener) {
        this.client = client;
        created = new GuardedFuture<>(this::inListenerThread);
        ended = new GuardedFuture<>(this::inListenerThread);
        this.watchId = watchId;
        this.key = key;
        this.options = options;
        this.listener = listener;
        nextRevision = options.startRevision;
    }

    public CompletableFuture<Long> created() {
        return created;
    }

    public CompletableFuture<WatchEnd> ended() {
        return ended;
    }

    /** Whether the caller is the thread that delivers this watch's events, and so must not wait for them. */
    public boolean inListenerThread() {
        return client.inOwnThread();
    }

    public long nextRevision() {
        return nextRevision;
    }

    public void pause() {
        client.pause(this);
    }

    public void resume() {
        client.resume(this);
    }

    public void requestProgress() {
        client.requestProgress(this);
    }

    public void close() {
        client.cancel(this);
    }

    // ---- watch thread

    public void onCreated(long revision) {
        state = State.ACTIVE;
        tokenRefreshCount = 0;
        if (nextRevision == 0) {
            skipTo(revision + 1);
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
        if (state == State.ABSENT && !isDisconnected && pausesSeen == pausesRequested.get()) {
            isDisconnected = true;
            listener.onDisconnected();
        }
    }

    /** The server no longer has this watch. */
    public void onLost() {
        incomplete.clear();
        repeatedCount = deliveredCount;
        if (state == State.CREATING || state == State.ACTIVE) {
            state = State.ABSENT;
        }
    }

    void requestPause() {
        pausesRequested.incrementAndGet();
    }

    void onPauseSeen() {
        pausesSeen++;
    }

    /**
     * Whether events go to the listener. Those dropped during a pending pause are not lost: on resuming, the watch is
     * created again at the first undelivered revision.
     */
    private boolean isDelivering() {
        return state == State.ACTIVE && pausesSeen == pausesRequested.get();
    }

    public void onEvents(WatchFrames frame) {
        if (!isDelivering()) {
            return; // sent before the server processed the cancellation
        }
        if (listener instanceof EventBuffer buffer && buffer.pauseIfFull(this)) {
            return;
        }
        if (options.fragments) {
            deliverFragment(frame);
            return;
        }
        WatchEvents batch = frame.events(options.selector != null);
        if (incomplete.isEmpty() && !batch.isFragment()) {
            if (!batch.events().isEmpty()) {
                deliver(batch.header(), batch.events());
            }
        } else {
            gather(batch);
        }
    }

    /** Buffers the events of an incomplete revision, and delivers the rest. */
    private void gather(WatchEvents batch) {
        incomplete.addAll(batch.events());
        if (incomplete.isEmpty()) {
            return;
        }
        long last = incomplete.get(incomplete.size() - 1).pair().modRevision();
        int complete = incomplete.size();
        while (batch.isFragment()
                && complete > 0
                && incomplete.get(complete - 1).pair().modRevision() == last) {
            complete--;
        }
        if (complete > 0) {
            List<WatchEvent> whole = List.copyOf(incomplete.subList(0, complete));
            incomplete.subList(0, complete).clear();
            deliver(batch.header(), whole);
        }
    }

    /** Delivers the events that the listener has not received yet, and the end of a revision even if it is empty. */
    private void deliverFragment(WatchFrames frame) {
        int count = frame.eventCount();
        int repeated = Math.min(repeatedCount, count);
        repeatedCount -= repeated;
        if (repeated == count && (deliveredCount == 0 || frame.isFragment())) {
            return;
        }
        assert repeated == count || frame.revision(repeated) >= nextRevision : "revision " + nextRevision + " is next";
        long last = repeated == count ? nextRevision : frame.revision(count - 1);
        int firstOfLast = count;
        while (firstOfLast > repeated && frame.revision(firstOfLast - 1) == last) {
            firstOfLast--;
        }
        int before = last == nextRevision ? deliveredCount : 0;
        deliveredCount = frame.isFragment() ? before + count - firstOfLast : 0;
        nextRevision = frame.isFragment() ? last : last + 1;
        if (listener instanceof EventBuffer buffer) {
            buffer.add(frame, repeated, nextRevision);
        } else {
            WatchEvents batch = frame.events(options.selector != null);
            notifyListener(batch.header(), last, batch.events().subList(repeated, count), frame.isFragment());
        }
    }

    private void deliver(Header header, List<WatchEvent> events) {
        if (events.isEmpty()) {
            return;
        }
        long first = events.get(0).pair().modRevision();
        long last = events.get(events.size() - 1).pair().modRevision();
        assert first >= nextRevision : "revision " + first + " where " + nextRevision + " is next";
        nextRevision = last + 1;
        notifyListener(header, last, events, false);
    }

    private void notifyListener(Header header, long revision, List<WatchEvent> events, boolean isFragment) {
        listener.onEvents(new WatchEvents(
                new Header(header.clusterId(), header.memberId(), revision, header.raftTerm()), events, isFragment));
    }

    /** Whether only a part of the current revision has arrived. */
    private boolean isWithinRevision() {
        return !incomplete.isEmpty() || deliveredCount > 0;
    }

    void onProgress(Header upTo) {
        if (isDelivering() && !isWithinRevision() && upTo.revision() + 1 >= nextRevision) {
            onBookmark(upTo.revision());
            listener.onProgress(upTo);
        }
    }

    /** No events up to this revision are outstanding, so after a reconnection the watch resumes beyond it. */
    public void onBookmark(long revision) {
        if (isDelivering() && !isWithinRevision() && revision >= nextRevision) {
            skipTo(revision + 1);
        }
    }

    /** The watch has no undelivered event before this revision. */
    private void skipTo(long revision) {
        if (listener instanceof EventBuffer buffer) {
            buffer.skipTo(revision);
        }
        nextRevision = revision;
    }

    void onEnd(WatchEnd end, SteleException failure) {
        if (state == State.ENDED) {
            return;
        }
        state = State.ENDED;
        incomplete.clear();
        ended.complete(end);
        created.completeExceptionally(failure);
        try {
            if (end.cause() == WatchEnd.Cause.REFUSED) {
                listener.onRefused(failure);
            }
        } finally {
            listener.onEnd(end);
        }
    }
}
