package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.message.Messages.decode;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.backup.restore.Progress;
import io.stele.backup.restore.Replay;
import io.stele.backup.restore.Target;
import io.stele.machine.MachineRestore;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.MemberRecord;
import io.stele.node.Node;
import io.stele.node.NodeContext;
import io.stele.node.log.MemberMetadata;
import io.stele.node.sim.SimHost;
import io.stele.node.sim.Wiring;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.LeaseGrantReplyDecoder;
import io.stele.simulator.Decision;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.workload.AuthRequests;
import io.stele.simulator.workload.Identity;
import io.stele.simulator.workload.RequestWriter;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.wal.Wal;
import io.stele.storage.wal.WalContext;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Restores under surviving clients. The run's backup is restored twice, to the same state and IDs, and new
 * clients make the same requests of each result, at the same log indexes. What the first clients then hold must mean
 * nothing to the second cluster.
 */
final class RestoreCheck {
    private static final int CLIENTS = 3;
    private static final int REGION_BYTES = 1024 * 1024;
    private static final int SEGMENT_BYTES = 64 * 1024;
    private static final int CYCLES_MAX = 10_000;
    private static final long TTL_SECONDS = 3600;

    /** What the clients of one cluster hold. */
    private record Held(List<Long> leases, List<Long> sessions, List<Identity> tokens) {}

    private final ClusterWorld world;
    private final SimMember member;
    private final SplittableRandom random;
    private final SimDisk restored = new SimDisk();
    private SimHost host;
    private long nowNs;

    /** {@code member}: whose name and settings the restored member gets. */
    RestoreCheck(ClusterWorld world, SimMember member) {
        this.world = world;
        this.member = member;
        random = world.random(Decision.BACKUP, -3);
    }

    void run(Target target) {
        restore(target);
        start();
        Held old = serveNewClients();
        host.exit();
        start();
        Held current = serveNewClients();
        for (long lease : old.leases) {
            expect(ApiError.LEASE_NOT_FOUND, Identity.ROOT, new RequestWriter().leaseRevoke(lease));
        }
        for (long lease : current.leases) {
            expect(null, Identity.ROOT, new RequestWriter().leaseRevoke(lease));
        }
        for (long session : old.sessions) {
            expect(ApiError.SESSION_NOT_FOUND, Identity.ROOT, put(0).numbered(session, 1));
        }
        for (Identity token : old.tokens) {
            expect(ApiError.INVALID_AUTH_TOKEN, token, put(0));
            world.coverage.note(Sometimes.TOKEN_OUTLIVED_RESTORE);
        }
        host.exit();
    }

    private void restore(Target target) {
        FileStore files = restored.mount();
        try (PageStore store = PageStore.open(files, new PageStoreContext().regionBytes(REGION_BYTES))) {
            new Replay(target, Progress.NONE)
                    .limits(world.options.machineLimits(new MachineLimits(), 0))
                    .load(store);
            MemberRecord alone = new MemberRecord(
                    member.memberId(), member.name, List.of("http://" + member.name + ":2380"), List.of());
            MachineRestore.begin(store, List.of(alone), 0, false);
            store.checkpoint();
            MachineMetadata state = new MachineMetadata(store.userMetadata());
            try (Wal wal = Wal.open(files, smallLog(new WalContext()))) {
                wal.reset(state.appliedIndex(), state.appliedTerm());
                wal.sync();
            }
            MemberMetadata.create(files, 1, member.memberId(), state.appliedTerm(), state.featureLevel())
                    .close();
        }
        files.close();
    }

    private static WalContext smallLog(WalContext log) {
        return log.segmentLength(SEGMENT_BYTES).headerCount(256).spareSegmentMax(1);
    }

    private void start() {
        nowNs = 1;
        host = member.host.isolatedClone(restored, () -> nowNs);
        NodeContext context = new NodeContext()
                .config(world.config(member, false))
                .clock(() -> nowNs)
                .log(RestoreCheck::smallLog)
                .pages(pages -> pages.regionBytes(REGION_BYTES))
                .reserveBytes(0)
                .ballastBytes(0)
                .seed(random.nextLong() >>> 1 | 1);
        Node node = host.start(context, Wiring.DIRECT);
        for (int i = 0; i < CYCLES_MAX && !node.status().ready(); i++) {
            cycle();
        }
    }

    private Held serveNewClients() {
        Held held = new Held(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (int i = 0; i < CLIENTS; i++) {
            byte[] granted = expect(null, Identity.ROOT, new RequestWriter().leaseGrant(0, TTL_SECONDS));
            long lease = decode(granted, new LeaseGrantReplyDecoder()::wrapAndApplyHeader)
                    .leaseId();
            long session = CanonicalReply.openedSession(
                    expect(null, Identity.ROOT, new RequestWriter().openSession(random.nextLong())));
            expect(null, Identity.ROOT, put(lease).numbered(session, 1));
            held.leases.add(lease);
            held.sessions.add(session);
        }
        String user = "user0";
        for (String password : AuthRequests.PASSWORDS) {
            byte[] reply = call(Identity.ANONYMOUS, AuthRequests.login(1, user, password).request);
            if (CanonicalReply.errorText(reply) == null) {
                held.tokens.add(new Identity(user, CanonicalReply.token(reply), 0, 0));
            }
        }
        return held;
    }

    private static RequestWriter put(long lease) {
        return new RequestWriter().put(("restored/" + lease).getBytes(US_ASCII), new byte[1], lease, 0);
    }

    /** {@code error}: null for success. */
    private byte[] expect(ApiError error, Identity identity, RequestWriter request) {
        byte[] reply = call(identity, request.take(1));
        String text = CanonicalReply.errorText(reply);
        if (error == null ? text != null : !error.text().equals(text)) {
            throw new Violation(
                    "restore",
                    "the restored cluster replied " + CanonicalReply.text(reply) + ", expected "
                            + (error == null ? "success" : error));
        }
        return reply;
    }

    private byte[] call(Identity identity, byte[] request) {
        SimClient client = host.connect().caller(identity.caller());
        client.send(new UnsafeBuffer(request), 0, request.length);
        for (int i = 0; i < CYCLES_MAX; i++) {
            cycle();
            byte[] reply = client.receive();
            if (reply != null) {
                client.cut();
                return reply;
            }
        }
        throw new Violation("restore", "the restored cluster does not reply");
    }

    private void cycle() {
        nowNs += MS_NS;
        host.round();
    }
}
