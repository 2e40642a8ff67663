package io.stele.client.internal.request;

/** What the requests of a client need of its connections. */
public interface Router {
    /** Returns false if the connections are full or there is none. Otherwise the request is sent or has failed. */
    boolean trySend(Request request);

    boolean isConnected();

    /** The error text of a request that has found no connection. */
    String cannotConnect();

    /** Looks the leader up again. Called after each login. */
    void findLeader();
}
