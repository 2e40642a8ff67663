package io.stele.client.cli;

import java.util.concurrent.CompletableFuture;

/** A lock or a leadership that is requested and then held, until it is released or its session is lost. */
interface Claim {
    /** Joins the queue and waits until the claim is held. Returns its key. */
    Reply.Range await();

    /** Completes when the session is lost. */
    CompletableFuture<String> lost();

    /** Releases the claim, or leaves the queue. */
    void release();
}
