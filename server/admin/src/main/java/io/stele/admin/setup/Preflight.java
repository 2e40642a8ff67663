package io.stele.admin.setup;

import io.netty.util.NetUtil;
import io.stele.admin.files.FileAccess;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Fields;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostChange;
import io.stele.admin.host.HostLifecycle;
import io.stele.admin.host.HostSettings;
import io.stele.admin.host.JoinConnection;
import io.stele.admin.host.JoinTicket;
import io.stele.admin.host.MemberLists;
import io.stele.admin.host.MemberStatus;
import io.stele.admin.host.PathCheck;
import io.stele.admin.lifecycle.HostStop;
import io.stele.protocol.PrintableText;
import io.stele.server.inquiry.AdminConnection;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.transport.tls.TlsException;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checks before a host is set up or changed. They change nothing, and each failure names its remedy. */
public final class Preflight {
    private static final Logger LOG = LoggerFactory.getLogger(Preflight.class);
    private static final long CLOCK_OFFSET_MS_MAX = 1_000;
    private static final int CLOCK_SAMPLES = 3;
    private static final long SYNC_MS_WARNING = 10;
    private static final long SYNC_MS_MAX = 100;
    private static final int SYNC_SAMPLES = 11;
    private static final int BLOCK_LENGTH = 4096;

    /** The checks that an operator can overrule. */
    public static final List<String> NAMES =
            List.of("tcp", "udp", "mtu", "address", "clock", "disk", "quorum", "trial");

    private final Host host;
    private final List<String> ignored;
    private final Consumer<String> out;
    private final Set<String> failed = new TreeSet<>();

    public Preflight(Host host, List<String> ignored, Consumer<String> out) {
        this.host = host;
        this.ignored = List.copyOf(ignored);
        this.out = out;
    }

    /** Throws at once if the member could not listen. */
    public void checkHost() throws IOException {
        checkPorts(null);
        for (Path directory : host.dataDirectories()) {
            assessDisk(directory, FileAccess.use(directory, Preflight::medianSyncMs));
        }
    }

    /** Likewise. For a port that the running member may already use, it checks only the address. */
    public void checkPorts(Host present) throws IOException {
        List<Integer> own = present == null
                ? List.of()
                : tcpUrls(present).stream().map(ListenUrl::port).toList();
        for (ListenUrl url : tcpUrls(host)) {
            try (ServerSocket socket = new ServerSocket()) {
                InetSocketAddress address =
                        url.withPort(own.contains(url.port()) ? 0 : url.port()).address();
                socket.bind(address);
                if (url.equals(host.listenPeerUrl())) {
                    new DatagramSocket(address).close();
                }
            } catch (IOException e) {
                throw new IOException(
                        "cannot listen on " + url + " (" + e.getMessage()
                                + "); stop the program that has the port, such as etcd or stele, or choose another"
                                + " --port or --address",
                        e);
            }
        }
    }

    private static List<ListenUrl> tcpUrls(Host host) {
        return Stream.concat(host.listenUrls().stream(), Stream.of(Host.joinUrl(host.listenPeerUrl())))
                .filter(url -> !url.isUnix())
                .toList();
    }

    /** Throws if a check has failed. */
    public void conclude() throws IOException {
        if (!failed.isEmpty()) {
            throw new IOException("a check has failed, and the host stays as it was; remove the cause and run the"
                    + " command again, or overrule it with --ignore-checks " + String.join(",", failed));
        }
    }

    /** Throws what the trial throws, unless the operator has overruled it. */
    public void attempt(HostChange.Step trial) throws IOException, InterruptedException {
        try {
            trial.run();
        } catch (IOException | RuntimeException e) {
            if (!ignored.contains("trial")) {
                out.accept("FAILED: the trial, so the member and its cluster stay as they were");
                throw e;
            }
            warn("the trial has failed: " + e.getMessage());
        }
    }

    /** The last check, which concludes them all. It waits until the host's running member may stop. */
    public void awaitStop(Host present) throws IOException, InterruptedException {
        conclude();
        HostStop.Outcome outcome = ignored.contains("quorum")
                ? new HostLifecycle(present).awaitTurn(Duration.ZERO, HostStop.Fallback.STOP, out)
                : new HostLifecycle(present).awaitTurn(HostStop.PATIENCE, HostStop.Fallback.REFUSE, out);
        if (outcome.obstacle() != null) {
            fail("quorum", outcome.obstacle());
        } else if (outcome.voterCount() == 0
                && MemberStatus.read(present.records()).isReady()) {
            fail("quorum", "the member serves, but no member confirms to this command that the others do");
        } else if (outcome.voterCount() == 2) {
            warn("a cluster of two voters does not serve while one of them restarts");
        }
        conclude();
    }

    /** Whether the members that serve with this one now would do so under its new TLS settings. */
    void checkPeerTls(Host present) throws IOException {
        if (host.config().peerTls().equals(present.config().peerTls()) || host.usesHostCa() != present.usesHostCa()) {
            return;
        }
        for (InitialMember member : HostLifecycle.serving(present, present.members())) {
            try {
                MemberLists.ask(
                        present, host.config().peerTls(), member.peerUrls().get(0), false);
            } catch (IOException | TlsException e) {
                fail(
                        "trial",
                        "with the new settings, this host cannot connect to " + PrintableText.of(member.name()) + ": "
                                + AdminConnection.describe(e));
            }
        }
    }

    /** Whether clients and the other members would reach a member at its new URLs. */
    void checkMove(Host present) throws IOException {
        checkListener(present, Host::clientUrl, each -> each.config().listenClientUrls());
        checkListener(present, Host::peerUrl, each -> each.config().cluster().listenPeerUrls());
        if (!present.isSetUp()
                || (present.directory().members().get(0).peerUrls().contains(host.peerUrl())
                        && present.config().cluster().peerMtu()
                                == host.config().cluster().peerMtu())) {
            return;
        }
        Closeable responder = standIn();
        try (responder) {
            for (InitialMember member : present.members().stream().skip(1).toList()) {
                if (present.hasCa()
                        && PathCheck.isOpen(Host.joinUrl(member.peerUrls().get(0)))) {
                    checkMember(member, ClusterCa.load(host.directory()).pin(), JoinTicket.issue(host, host.peerUrl()));
                } else {
                    warn("member " + member.name() + " cannot be asked whether it reaches " + host.peerUrl());
                }
            }
        }
    }

    /** Null if the port is not free, so that the running member answers there. */
    private Closeable standIn() throws IOException {
        for (ListenUrl url : List.of(host.listenPeerUrl(), host.peerUrl())) {
            try {
                return new PathCheckResponder(url);
            } catch (BindException e) {
                LOG.debug("cannot stand in for the member at {}: {}", url, e.getMessage());
            }
        }
        return null;
    }

    /** An advertised URL that is not the member's own may be a proxy's. That is then open already. */
    private void checkListener(
            Host present, Function<Host, ListenUrl> advertised, Function<Host, List<ListenUrl>> listeners) {
        ListenUrl url = advertised.apply(host);
        if (!url.isUnix()
                && leadsTo(advertised.apply(present), listeners.apply(present))
                && !leadsTo(url, listeners.apply(host))
                && (leadsTo(url, listeners.apply(present)) || !PathCheck.isOpen(url))) {
            fail("address", "the member would advertise " + url + ", but listen on " + listeners.apply(host));
        }
    }

    private static boolean leadsTo(ListenUrl url, List<ListenUrl> listeners) {
        List<String> addresses = url.isUnix() ? List.of() : addressesOf(url.host());
        return !addresses.isEmpty()
                && listeners.stream()
                        .anyMatch(listener -> listener.port() == url.port()
                                && listener.scheme() == url.scheme()
                                && (HostSettings.isWildcard(listener.host())
                                        || !Collections.disjoint(addresses, addressesOf(listener.host()))));
    }

    public void checkMember(InitialMember member, String pin, Fields ticket) {
        ListenUrl url = member.peerUrls().get(0);
        PathCheck outward = PathCheck.of(url, host.config().cluster());
        assessPath("this host", member.name(), url, outward);

        try (JoinConnection connection = JoinConnection.open(Host.joinUrl(url), pin)) {
            if (connection.isWithKeyless()) {
                warn("member " + member.name() + " cannot be asked whether it reaches " + host.peerUrl());
                return;
            }
            long offsetMs = 0;
            for (int i = 0; i < CLOCK_SAMPLES; i++) {
                long beforeMs = System.currentTimeMillis();
                long theirsMs = connection.call(ticket.with("request", "clock")).number("time");
                offsetMs = Math.max(offsetMs, provenOffsetMs(beforeMs, theirsMs, System.currentTimeMillis()));
            }
            Fields inward = connection.call(ticket.with("request", "probe"));
            if (inward.text("source").isEmpty() && inward.text("addresses").isEmpty()) {
                fail(
                        "address",
                        "member " + member.name() + " cannot resolve "
                                + host.peerUrl().host());
            } else {
                assessPath(member.name(), "this host", host.peerUrl(), PathCheck.from(inward));
            }
            checkSource(member.name(), outward.source(), Host.items(inward.text("addresses")));
            assessClock(member.name(), offsetMs);
        } catch (IOException e) {
            fail("tcp", "member " + member.name() + " cannot check this host: " + e.getMessage());
        }
    }

    /** The clock offset that remains after allowing for the delays of the request and its reply. */
    static long provenOffsetMs(long beforeMs, long theirsMs, long afterMs) {
        return Math.max(0, Math.max(beforeMs - theirsMs, theirsMs - afterMs));
    }

    void assessClock(String member, long offsetMs) {
        if (offsetMs > CLOCK_OFFSET_MS_MAX) {
            fail(
                    "clock",
                    "the clocks of this host and " + member + " differ by " + offsetMs
                            + " ms; synchronize both, for example with 'timedatectl set-ntp true'");
        } else {
            out.accept("ok: the clock agrees with that of " + member);
        }
    }

    void assessDisk(Path directory, double syncMs) {
        String finding = String.format(Locale.ROOT, "an fsync for %s takes %.1f ms", directory, syncMs);
        String remedy = ", and writes wait for it; put --data-dir on a local SSD";
        if (syncMs > SYNC_MS_MAX) {
            fail("disk", finding + remedy);
        } else if (syncMs > SYNC_MS_WARNING) {
            warn(finding + remedy);
        } else {
            out.accept("ok: " + finding);
        }
    }

    public void warn(String finding) {
        out.accept("warning: " + finding);
    }

    private void assessPath(String from, String to, ListenUrl url, PathCheck path) {
        String direction = " from " + from + " to " + to;
        String port = " port " + url.port() + " of " + url.host() + " in the firewalls between them";
        if (!path.isTcpOpen()) {
            fail("tcp", "no TCP connection" + direction + "; allow TCP" + port);
        }
        if (path.mtu() == 0) {
            fail("udp", "no answer to UDP" + direction + "; allow UDP" + port + ", and its replies");
        } else if (path.mtu() < path.wantedMtu()) {
            fail(
                    "mtu",
                    "the path" + direction + " carries packets of " + path.mtu() + " bytes, but not of "
                            + path.wantedMtu() + "; raise its MTU, or give " + from + " the setting peer-mtu="
                            + path.mtu() + ", with --set or in stele.yaml");
        } else if (path.isTcpOpen()) {
            out.accept("ok: TCP, and UDP packets of " + path.mtu() + " bytes," + direction);
        }
    }

    /** None if the name does not resolve. */
    public static List<String> addressesOf(String name) {
        try {
            return Stream.of(InetAddress.getAllByName(name))
                    .map(NetUtil::toAddressString)
                    .toList();
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /**
     * A member refuses a peer whose certificate does not cover the address that it connects from. So the check uses the
     * addresses to which that member resolves this host's name.
     */
    private void checkSource(String member, String source, List<String> addresses) {
        if (!source.isEmpty() && !addresses.isEmpty() && !addresses.contains(source)) {
            fail(
                    "address",
                    "this host reaches " + member + " from " + source + ", not from "
                            + host.peerUrl().host() + "; use --address " + source);
        }
    }

    private void fail(String check, String finding) {
        if (ignored.contains(check)) {
            warn(finding);
        } else {
            failed.add(check);
            out.accept("FAILED: " + finding);
        }
    }

    private static double medianSyncMs(Path directory) throws IOException {
        Path existing = directory.toAbsolutePath();
        while (!Files.isDirectory(existing)) {
            existing = existing.getParent();
        }
        long[] timesNs = new long[SYNC_SAMPLES];
        try (FileChannel file = FileChannel.open(
                existing.resolve(".stele-sync-" + UUID.randomUUID()),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            for (int i = 0; i < timesNs.length; i++) {
                file.write(ByteBuffer.allocate(BLOCK_LENGTH), 0);
                long startNs = System.nanoTime();
                file.force(false);
                timesNs[i] = System.nanoTime() - startNs;
            }
        } catch (IOException e) {
            throw new IOException(
                    "cannot write in " + existing + " (" + e
                            + "); run the command as root, or choose another --data-dir",
                    e);
        }
        Arrays.sort(timesNs);
        return timesNs[timesNs.length / 2] / 1e6;
    }
}
