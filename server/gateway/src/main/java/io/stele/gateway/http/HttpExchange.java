package io.stele.gateway.http;

/** One HTTP request in progress. Use it only on the connection's thread. */
public interface HttpExchange {
    /** The connection has closed. */
    void cancel();

    /** The connection is writable again. */
    default void ready() {}
}
