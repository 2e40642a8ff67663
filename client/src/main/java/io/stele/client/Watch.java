package io.stele.client;

import io.stele.client.internal.watch.OpenWatch;
import java.util.concurrent.CompletableFuture;

/** An open watch. After a lost connection it resumes on any member at the first undelivered revision. */
public final class Watch implements AutoCloseable {
    final OpenWatch open;

    Watch(OpenWatch open) {
        this.open = open;
    }

    /**
     * Completes with the store revision when a server has created the watch, or fails if it is rejected.
     *
     * <p>If the member has no room for another watch, this waits until one has.
     */
    public CompletableFuture<Long> created() {
        return open.created();
    }

    /**
     * Completes with the reason when the watch has ended, whatever the cause, and never fails. If the client is closed,
     * it does not wait for a listener that blocks.
     */
    public CompletableFuture<WatchEnd> ended() {
        return open.ended();
    }

    /** Returns the first undelivered revision; 0 until a watch without a start revision has been created. */
    public long nextRevision() {
        return open.nextRevision();
    }

    /**
     * Stops delivery until {@link #resume}. Missed events are then read from history, unless they have been compacted.
     * A listener call that has already begun may finish after this returns.
     */
    public void pause() {
        open.pause();
    }

    /** Continues delivery after {@link #pause}. */
    public void resume() {
        open.resume();
    }

    /**
     * Asks for a call of this watch's {@link WatchListener#onProgress}. There is none if the watch is paused, ended or
     * disconnected, or if the member has not reached the watch's revision.
     */
    public void requestProgress() {
        open.requestProgress();
    }

    /** Cancels the watch. Apart from a call that has already begun, the listener receives only {@code onEnd}. */
    @Override
    public void close() {
        open.close();
    }
}
