package io.stele.server.warmup;

import io.stele.protocol.DirectoryTree;
import io.stele.server.node.agent.FailStop;
import io.stele.settings.ClusterConfig;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.settings.ThreadingMode;
import io.stele.transport.platform.FreePorts;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/**
 * A leader and a follower inside this process, on the loopback interface, with data that is thrown away. They run the
 * same code as the real member, and share no data, metrics or log with it. Authentication is not exercised.
 */
public final class ScratchCluster implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int MEMBER_COUNT = 2;
    private static final int HEARTBEAT_MS = 20;
    private static final int ELECTION_TIMEOUT_MS = 300;
    private static final int REQUEST_BYTES_MAX = 64 * 1024;
    private static final int SEGMENT_BYTES = 8 * 1024 * 1024;
    private static final long QUOTA_BYTES = 256L * 1024 * 1024;
    private static final long KEY_INDEX_BYTES = 4L * 1024 * 1024;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final ServerConfig real;
    private final Path directory;
    private final boolean hasClientTls;
    private final boolean hasPeerTls;
    private final List<ScratchMember> members = new ArrayList<>();
    private TlsSettings tls = TlsSettings.NONE;

    public ScratchCluster(ServerConfig real, Path directory) {
        this.real = real;
        this.directory = directory;
        hasPeerTls = real.cluster().listenPeerUrls().stream().anyMatch(ListenUrl::isTls);
        hasClientTls = real.listenClientUrls().stream().anyMatch(ListenUrl::isTls);
    }

    /** Starts the members and connects the load, which runs each request path once; false if it was stopped first. */
    public boolean start(ScratchMember.Launcher launcher, SampleLoad load, FailStop failStop, BooleanSupplier isStopped)
            throws IOException {
        Files.createDirectory(directory);
        if (hasClientTls || hasPeerTls) {
            CertificateAuthority authority = CertificateAuthority.create(directory, "ca");
            tls = authority.settings(authority.issue("warm-up", HOST)).build();
        }
        List<InitialMember> initial = Arrays.stream(FreePorts.find(MEMBER_COUNT))
                .mapToObj(port -> new InitialMember("m" + port, List.of(url(port, hasPeerTls))))
                .toList();
        String token = UUID.randomUUID().toString();
        for (InitialMember member : initial) {
            if (!isStopped.getAsBoolean()) {
                members.add(launcher.launch(config(member, initial, token), failStop));
            }
        }
        while (!isStopped.getAsBoolean()
                && !members.stream().allMatch(member -> member.node().status().ready())) {
            LockSupport.parkNanos(POLL_NS);
        }
        if (isStopped.getAsBoolean()) {
            return false;
        }
        TlsContext clientTls = hasClientTls ? TlsContext.forClient(tls) : null;
        for (ScratchMember member : members) { // only the load gets in: nothing here checks users
            member.link().listenPorts().reopenClientPorts();
            load.connect(HOST, member.clientPort(), clientTls);
            member.link().listenPorts().closeClientPorts();
        }
        return true;
    }

    private ServerConfig config(InitialMember member, List<InitialMember> initial, String token) {
        var config = new ServerConfig.Builder(
                member.name(), directory.resolve(member.name()), ClusterConfig.of(token, member.peerUrls(), initial));
        config.listenClientUrls = List.of(url(0, hasClientTls));
        config.advertiseClientUrls = config.listenClientUrls;
        config.heartbeatIntervalMs = HEARTBEAT_MS;
        config.electionTimeoutMs = ELECTION_TIMEOUT_MS;
        config.maxRequestBytes = REQUEST_BYTES_MAX;
        config.checkpointBytes = SEGMENT_BYTES;
        config.walSegmentBytes = SEGMENT_BYTES;
        config.quotaBackendBytes = QUOTA_BYTES;
        config.keyIndexBytes = Math.min(KEY_INDEX_BYTES, real.keyIndexBytes());
        config.ioThreads = Math.min(1, real.ioThreads());
        config.threadingMode = ThreadingMode.SHARED;
        config.clientTls = hasClientTls ? tls : TlsSettings.NONE;
        config.peerTls = hasPeerTls ? tls : TlsSettings.NONE;
        config.logLevel = real.logLevel();
        return config.build();
    }

    private static ListenUrl url(int port, boolean hasTls) {
        return new ListenUrl(HOST, port, hasTls ? ListenUrl.Scheme.HTTPS : ListenUrl.Scheme.HTTP);
    }

    /** Stops the members without a leadership transfer or a checkpoint, and deletes their data. */
    @Override
    public void close() throws IOException {
        try {
            CloseHelper.closeAll(members.stream().map(ScratchMember::stop).toList());
        } finally {
            DirectoryTree.delete(directory);
        }
    }
}
