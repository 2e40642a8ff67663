package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.naming.Context;
import org.junit.jupiter.api.Test;

/** jetcd's forms of endpoints. */
final class GrpcTargetsTest {
    private static String endpoints(ClientContext context) {
        context.settings.conclude();
        return context.settings.endpoints.toString();
    }

    @Test
    void shouldAcceptListsAndTargets() {
        URI[] uris = {URI.create("http://a:1/"), URI.create("http://[::1]")};
        for (ClientContext context : List.of(
                new ClientContext().endpoints("http://a:1", "[::1]"),
                new ClientContext().endpoints(uris),
                new ClientContext().endpoints(List.of(uris)),
                new ClientContext().endpoints("ip:///a:1,[::1]"),
                new ClientContext().endpoints(List.of("dns:///a:1", "ip://etcd/[::1]:2379")))) {
            assertEquals("[a:1, [::1]:2379]", endpoints(context));
        }
        assertThrows(IllegalArgumentException.class, () -> new ClientContext().endpoints("ip:///"));
        assertThrows(IllegalArgumentException.class, () -> new ClientContext().endpoints(List.of()));
    }

    @Test
    void shouldLookUpSrvRecords() throws Exception {
        try (DatagramSocket dns = new DatagramSocket(0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            System.setProperty(Context.PROVIDER_URL, "dns://127.0.0.1:" + dns.getLocalPort());
            ClientContext context = new ClientContext().endpoints("dns+srv:///_etcd-client._tcp.example.test");
            FutureTask<String> found = new FutureTask<>(() -> endpoints(context));
            new Thread(found).start();
            DatagramPacket packet = new DatagramPacket(new byte[512], 512);
            dns.receive(packet);
            ByteBuffer reply = ByteBuffer.wrap(packet.getData()).position(packet.getLength());
            reply.putShort(2, (short) 0x8180).putShort(6, (short) 2); // a response with two answers
            for (byte host = 'a'; host <= 'b'; host++) {
                reply.putShort((short) 0xC00C).putInt(0x0021_0001).putInt(60).putShort((short) 9);
                reply.putInt(0).putShort((short) 7).put(new byte[] {1, host, 0});
            }
            packet.setLength(reply.position());
            dns.send(packet);
            assertEquals("[a:7, b:7]", found.get());
        } finally {
            System.clearProperty(Context.PROVIDER_URL);
        }
    }
}
