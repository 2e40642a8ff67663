package io.stele.client.etcd;

import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;

/** One HTTP/2 connection that carries gRPC calls. Its callbacks run on the link's loop. */
interface Connection {
    /** {@code onReceiving} runs repeatedly while a long response arrives. */
    <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, Runnable onReceiving);

    /** False if a new call would certainly not reach the server. */
    boolean isReady();

    /** Call after the first response. {@code onDraining}: the server takes no new calls, but may finish old ones. */
    void observe(Runnable onDraining, Runnable onClosed);

    /** Why the first call failed. */
    String explain(Failure failure);

    void close();
}
