package io.stele.server.node.request;

import io.stele.server.config.ServerConfig;
import io.stele.transport.ApiError;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Logs the limit behind one of etcd's error texts. Clients compare those texts, so they cannot name it themselves. */
final class LimitLog {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final ServerConfig config;
    private final Consumer<String> log;
    private long nextNs;

    LimitLog(ServerConfig config, Consumer<String> log, long nowNs) {
        this.config = config;
        this.log = log;
        nextNs = nowNs;
    }

    void onRefused(ApiError error, int requestLength, long nowNs) {
        if (nowNs - nextNs < 0 || (error != ApiError.REQUEST_TOO_LARGE && error != ApiError.TOO_MANY_OPERATIONS)) {
            return;
        }
        nextNs = nowNs + INTERVAL_NS;
        String cause;
        if (error == ApiError.TOO_MANY_OPERATIONS) {
            cause = "it has more operations than --max-txn-ops " + config.maxTxnOps();
        } else if (requestLength > config.maxRequestBytes()) {
            cause = "it is longer than --max-request-bytes " + config.maxRequestBytes();
        } else {
            cause = "a key or name is longer than 32000 bytes";
        }
        log.accept("refused a request of " + requestLength + " bytes: " + cause);
    }
}
