package io.stele.gateway;

import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.watch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.WatchCancelRequest;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class WatchBacklogTest {

    @Test
    @Timeout(120)
    void shouldCancelAWatchWhoseClientReadsNothing(@TempDir Path directory) throws Exception {
        try (TestNode node = new TestNode(directory)) {
            ClientCall<WatchRequest, WatchResponse> watch =
                    node.channel(65_535).newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            watch.start(new ClientCall.Listener<>() {}, new Metadata());
            watch.sendMessage(Rpc.create(watch("busy")));
            while (!node.metrics().contains("\netcd_debugging_mvcc_watcher_total 1\n")) {
                Thread.sleep(10);
            }
            KVGrpc.KVBlockingStub kv = node.kv();
            for (int i = 0; i < 20; i++) {
                var unused = kv.put(put("busy", new byte[20_000]));
            }
            watch.sendMessage(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.getDefaultInstance())
                    .build());
            assertTrue(node.endsWatches());
        }
    }
}
