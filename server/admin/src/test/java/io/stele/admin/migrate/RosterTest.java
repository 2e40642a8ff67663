package io.stele.admin.migrate;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.stele.admin.migrate.EtcdNetwork.Port;
import io.stele.admin.migrate.Roster.Seat;
import io.stele.settings.ListenUrl;
import io.stele.transport.source.SourceMember.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

final class RosterTest {
    private static final String REMOTE = "http://192.0.2.1:2379";
    private static final String LOCAL = "http://127.0.0.1:2379";
    private static final String WILDCARD = "http://0.0.0.0:2380";

    private final ModelEtcd etcd = new ModelEtcd(3, 1);

    @Test
    void shouldNotTakeThisHostsPortsForThoseOfARemoteEtcd() {
        assertEquals(List.of(), usable(REMOTE, LOCAL, WILDCARD));
    }

    @Test
    void shouldWatchAllPortsOfALocalEtcd() {
        assertEquals(List.of(LOCAL, WILDCARD), usable(LOCAL, LOCAL, WILDCARD));
        assertEquals(List.of(LOCAL), usable(WILDCARD, LOCAL));
    }

    @Test
    void shouldFindEveryMemberFromOneEndpoint() throws IOException {
        Roster roster = find(false, REMOTE);
        assertEquals(List.of(REMOTE, "http://192.0.2.2:2379", "http://192.0.2.3:2379"), roster.endpoints());
        assertEquals(8, roster.ports().size());
        assertTrue(roster.covers(etcd.members().subList(0, 2)));
        assertFalse(roster.covers(new ModelEtcd(4, 0).members()));
    }

    @Test
    void shouldFindAMemberAtAGivenUrlThatItDoesNotAdvertise() throws IOException {
        String published = "http://192.0.2.100:12379";
        etcd.hosts.get(1).endpoint = published;
        assertFails("cannot reach etcd's member e2", () -> find(false, REMOTE));
        assertFails("cannot reach etcd's member e2", () -> find(true, REMOTE));
        assertEquals(
                List.of(published),
                find(false, REMOTE, published).seats().get(1).endpoints());
    }

    @Test
    void shouldNotTakeAUrlThatSeveralMembersAdvertiseForOneMembers() throws IOException {
        List<Member> members = etcd.hosts.subList(0, 3).stream()
                .map(host -> new Member(
                        host.member.id(),
                        host.member.name(),
                        false,
                        List.of(ModelEtcd.BALANCER, host.endpoint),
                        host.member.peerUrls()))
                .toList();
        List<String> own = List.of(REMOTE, "http://192.0.2.2:2379", "http://192.0.2.3:2379");
        assertEquals(own, Roster.find(etcd, List.of(REMOTE), members, false).endpoints());
        etcd.hosts.get(2).stop(); // the balancer's port stays open
        assertEquals(own, Roster.find(etcd, List.of(REMOTE), members, true).endpoints());
    }

    @Test
    void shouldNotFindAllMembersBehindOneGivenUrl() {
        etcd.hosts.forEach(host -> host.endpoint = "http://192.0.2.100:1237" + host.member.id());
        assertFails("no load balancer's", () -> find(false, ModelEtcd.BALANCER));
    }

    @Test
    void shouldAcceptAStoppedMemberOnlyWhileEtcdIsBeingStopped() throws IOException {
        for (int position : List.of(2, 3)) {
            etcd.hosts.get(position).stop();
            assertFails("etcdctl member remove " + (position + 1), () -> find(false, REMOTE));
            assertEquals(8, find(true, REMOTE).ports().size());
            etcd.hosts.get(position).start();
        }
    }

    @Test
    void shouldSendNoPasswordInPlainTextIfTheGivenUrlsHaveTls() {
        assertFails("cannot reach etcd's member e1", () -> find(false, "https://192.0.2.1:2379"));
    }

    @Test
    void shouldRefuseAReleaseWhoseAlarmTurnsOffTheCheckForRoot() throws IOException {
        for (String version : List.of("3.5.0-rc.1", "3.5.4", "3.5.35")) {
            etcd.hosts.get(2).version = version;
            assertFails("e3 runs " + version, () -> RosterChecks.checkVersions(find(false, REMOTE)));
        }
        for (String version : List.of("3.5.36", "3.5.100", "3.6.0", "3.50.1")) {
            etcd.hosts.get(2).version = version;
            RosterChecks.checkVersions(find(false, REMOTE));
        }
    }

    @Test
    void shouldRefuseASilentPortUnlessACommandCanVouchForIt() throws IOException {
        assertFails("give a --stop-command", () -> checkPort(REMOTE, Port.SILENT, WILDCARD, false));
        checkPort(REMOTE, Port.SILENT, WILDCARD, true);
    }

    @Test
    void shouldSayWhatElseMayKeepAPortOpenAfterTheStopCommand() throws IOException {
        try (ReadOnlyGuard guard =
                new ReadOnlyGuard(find(false, REMOTE), etcd, Runnable::run, etcd.revision, ModelEtcd.ACCESS_NUMBER)) {
            etcd.isReadOnly = true;
            guard.begin();
            assertFalse(guard.survey(false).text().contains("a proxy"));
            assertTrue(guard.survey(true).text().contains("a proxy"));
        }
    }

    @Test
    void shouldRefuseAPeerPortThatIsSteles() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        try {
            int port = server.getAddress().getPort();
            String url = "http://127.0.0.1:" + port;
            assertFails(
                    "member update 1 --peer-urls", () -> checkPort(url, Port.OPEN, "https://192.0.2.9:" + port, true));
            checkPort(url, Port.CLOSED, url, true);

            server.createContext("/version", exchange -> {
                exchange.sendResponseHeaders(200, -1);
                exchange.close();
            });
            checkPort(url, Port.OPEN, url, true); // a single member of Stele lists a URL at which it does not listen
        } finally {
            server.stop(0);
        }
        String tls = "https://192.0.2.1:2380";
        assertFails("Stele's own", () -> checkPort(tls, Port.OPEN, tls, true));
        assertDoesNotThrow(() -> checkPort(tls, Port.OPEN, "https://192.0.2.2:2380", true));
    }

    private void checkPort(String peerUrl, Port found, String stelePeerUrl, boolean acceptsSilence) throws IOException {
        Member member = etcd.members().get(0);
        List<ListenUrl> ports = Roster.parse(List.of(peerUrl));
        Roster roster = new Roster(List.of(new Seat(member, List.of(), ports, "")));
        RosterChecks.checkPorts(roster, Map.of(ports.get(0), found), List.of(stelePeerUrl), acceptsSilence);
    }

    private Roster find(boolean isStopping, String... given) throws IOException {
        return Roster.find(etcd, List.of(given), etcd.members(), isStopping);
    }

    private static List<String> usable(String given, String... memberUrls) {
        return Roster.usable(Roster.parse(List.of(given)), List.of(memberUrls)).stream()
                .map(ListenUrl::toString)
                .toList();
    }

    private static void assertFails(String text, Executable call) {
        String message = assertThrows(Exception.class, call).getMessage();
        assertTrue(message.contains(text), message);
    }
}
