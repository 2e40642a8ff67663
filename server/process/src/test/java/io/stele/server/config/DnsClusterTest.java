package io.stele.server.config;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.transport.dns.SearchList;
import io.stele.transport.dns.SrvLookup;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DnsClusterTest {
    private static final int NO_SUCH_NAME = 3;

    @AutoClose
    private DatagramSocket socket;

    private DnsCluster dns;

    /** A DNS server that has the records of one service. */
    @BeforeEach
    void serve() throws IOException {
        socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        dns = new DnsCluster(new SrvLookup(
                "dns://127.0.0.1:" + socket.getLocalPort(),
                SearchList.parse(List.of("search other example", "options ndots:5"))));
        Thread server = new Thread(() -> {
            try {
                while (true) {
                    DatagramPacket packet = new DatagramPacket(new byte[512], 512);
                    socket.receive(packet);
                    byte[] answer = answer(ByteBuffer.wrap(packet.getData(), 0, packet.getLength()));
                    socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
                }
            } catch (IOException e) {
                // closed
            }
        });
        server.setDaemon(true);
        server.start();
    }

    private static byte[] answer(ByteBuffer question) {
        int end = 12;
        StringBuilder name = new StringBuilder();
        while (question.get(end) != 0) {
            int length = question.get(end);
            byte[] label = new byte[length];
            question.get(end + 1, label);
            name.append(new String(label, US_ASCII)).append('.');
            end += 1 + length;
        }
        end += 5; // the end of the name, type and class
        boolean isKnown = name.toString().matches("_etcd-server-(blue|ssl-green)._tcp.stele.example.");
        ByteBuffer answer = ByteBuffer.allocate(512);
        answer.putShort(question.getShort(0)).putShort((short) (0x8580 | (isKnown ? 0 : NO_SUCH_NAME)));
        answer.putShort((short) 1).putShort((short) (isKnown ? 2 : 0)).putInt(0);
        answer.put(question.slice(12, end - 12));
        if (isKnown) {
            record(answer, 2380, "127.0.0.1");
            record(answer, 2480, "127.0.0.1");
        }
        byte[] bytes = new byte[answer.position()];
        answer.flip().get(bytes);
        return bytes;
    }

    private static void record(ByteBuffer out, int port, String host) {
        out.putShort((short) 0xC00C).putShort((short) 33).putShort((short) 1).putInt(60);
        String[] labels = host.split("\\.", -1);
        int length = 6 + 1;
        for (String label : labels) {
            length += 1 + label.length();
        }
        out.putShort((short) length).putInt(0).putShort((short) port);
        for (String label : labels) {
            out.put((byte) label.length()).put(label.getBytes(US_ASCII));
        }
        out.put((byte) 0);
    }

    @Test
    void shouldNameThisMemberAndNumberTheOthers() {
        ListenUrl own = new ListenUrl("127.0.0.1", 2480);
        List<InitialMember> members = dns.find("stele.example", "blue", "n1", List.of(own));
        assertEquals(
                List.of(
                        new InitialMember("dns0", List.of(new ListenUrl("127.0.0.1", 2380))),
                        new InitialMember("n1", List.of(own))),
                members);
    }

    @Test
    void shouldFindHttpsMembersAndItselfByAddress() {
        List<InitialMember> members =
                dns.find("stele.example", "green", "n1", ListenUrl.parseList("own", "https://localhost:2480"));

        assertEquals(
                InitialMember.parseList("expected", "dns0=https://127.0.0.1:2380,n1=https://127.0.0.1:2480"), members);
    }

    @Test
    void shouldNameTheMissingRecords() {
        String message = assertThrows(ConfigException.class, () -> dns.find("stele.example", "", "n1", List.of()))
                .getMessage();
        assertTrue(message.contains("_etcd-server._tcp.stele.example SRV"), message);
    }

    @Test
    void shouldUseTheSearchList() {
        assertEquals(2, dns.find("stele", "blue", "n1", List.of()).size());
        assertEquals(
                List.of("a.b.c", "a.b"),
                SearchList.parse(List.of("domain x", "search c # d", "options rotate ndots:2"))
                        .candidates("a.b"));
        assertEquals(
                List.of("a.b", "a.b.c"), SearchList.parse(List.of("search c")).candidates("a.b"));
        assertEquals(List.of("a."), SearchList.parse(List.of("search c")).candidates("a."));
    }
}
