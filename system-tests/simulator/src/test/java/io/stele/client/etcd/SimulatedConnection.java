package io.stele.client.etcd;

import io.stele.client.internal.EtcdTransport;
import io.stele.client.internal.EventLoop;
import io.stele.client.internal.Network;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Lets a simulation take the place of gRPC under the real link to etcd. */
public interface SimulatedConnection extends Connection {
    static Network.Link open(Supplier<SimulatedConnection> dialer, EventLoop loop, Network.Receiver receiver) {
        var target = new EtcdTransport.Target(null, "simulation", null, TimeUnit.SECONDS.toNanos(2), true);
        EtcdLink link =
                new EtcdLink(dialer::get, loop, new SplittableRandom(0)::nextLong, target, receiver, closed -> {});
        loop.execute(link::open);
        return link;
    }

    @Override
    default String explain(Failure failure) {
        return failure.text();
    }
}
