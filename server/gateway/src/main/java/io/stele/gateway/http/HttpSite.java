package io.stele.gateway.http;

import io.grpc.Status;

/** Serves all paths under one prefix. */
public interface HttpSite {
    /** The path prefix. */
    String root();

    /** Accepts a request, which does not run before {@link Opened#start}. */
    Opened open(HttpCall call);

    /** Accepts a request whose body was dropped, because the node did not authenticate its client. */
    Opened refuse(HttpCall call, Status failure);

    /** A request that was accepted but has not started. */
    interface Opened extends HttpExchange {
        void start();
    }
}
