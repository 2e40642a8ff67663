package io.stele.systemtests.jetcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The client's gRPC transport shares a class path with jetcd's older gRPC and Netty, and with the gateway's jar. */
@Tag("slow")
final class BesideJetcdTest {
    @Test
    void shouldUseBothClientsInOneProcess() throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Maintenance())
                .build()
                .start();
        String url = "http://127.0.0.1:" + server.getPort();
        try (SteleClient client =
                        SteleClient.connect(new ClientContext().endpoints(url).connectTimeout(Duration.ofMinutes(1)));
                Client jetcd = Client.builder().endpoints(url).build()) {
            assertEquals("3.5.0", client.maintenance().status().join().version());
            assertEquals(
                    "3.5.0",
                    jetcd.getMaintenanceClient().statusMember(url).join().getVersion());
        } finally {
            server.shutdownNow();
        }
    }

    private static final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> response) {
            response.onNext(StatusResponse.newBuilder().setVersion("3.5.0").build());
            response.onCompleted();
        }
    }
}
