package io.stele.simulator.identity;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.index.sim.HeapKeyIndex;
import io.stele.machine.FeatureLevel;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.record.TreeIds;
import io.stele.server.config.ClusterConfig;
import io.stele.server.config.InitialMember;
import io.stele.server.config.MemberRules;
import io.stele.server.node.Node;
import io.stele.server.node.NodeContext;
import io.stele.server.node.agent.Wakeable;
import io.stele.server.node.log.SetAsideWrites;
import io.stele.server.node.state.NodeIdentity;
import io.stele.simulator.NodeSettings;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.wal.Superblock;
import io.stele.transport.client.sim.SimClient;
import io.stele.transport.client.sim.SimClientLink;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.PutReplyDecoder;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.peer.sim.SimPeerNetwork;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/** A host whose flags never change, and whose disk may be exchanged while its member is stopped. */
final class Host {
    private static final int HEARTBEAT_MS = 20;
    private static final int ELECTION_MS = 100;
    private static final Pattern PUT = Pattern.compile("\"put\":\\{\"key\":\"(.*?)\",\"value\":\"dg==\"");

    final String name;
    final long memberId;
    SimDisk disk = new SimDisk();

    /** Null while the member is stopped. */
    Node node;

    private final List<InitialMember> roster;
    private final InitialMember self;
    private final SimPeerNetwork network;
    private final NanoClock clock;
    private final RequestCodec requests = new RequestCodec();
    private SimClient client;

    Host(List<InitialMember> roster, InitialMember self, SimPeerNetwork network, NanoClock clock) {
        this.roster = roster;
        this.self = self;
        this.network = network;
        this.clock = clock;
        name = self.name();
        memberId = NodeIdentity.memberId("sim", self);
    }

    void start(int featureLevel, long seed) {
        SimClientLink link = new SimClientLink(1024, 1024 * 1024);
        node = Node.open(context(disk, link, false)
                .peers(network::open)
                .featureLevel(featureLevel)
                .seed(seed));
        node.writerAgent().wakers(Wakeable.NEVER_ASLEEP, Wakeable.NEVER_ASLEEP);
        node.nodeAgent().onStart();
        client = link.connect();
    }

    /** Runs {@code --force-new-cluster} on a disk of this member, away from the network. */
    void force(SimDisk target, int featureLevel, long seed) {
        openForced(target, new SimClientLink(1, 1024), featureLevel, seed);
        target.kill();
    }

    private Node openForced(SimDisk target, SimClientLink link, int featureLevel, long seed) {
        return Node.open(context(target, link, true)
                .peers(new SimPeerNetwork(clock, SimPeerFaults.FAIR)::open)
                .featureLevel(featureLevel)
                .seed(seed));
    }

    private NodeContext context(SimDisk target, SimClientLink link, boolean forcesNew) {
        ClusterConfig cluster = new ClusterConfig(
                "sim", self.peerUrls(), self.peerUrls(), roster, false, MemberRules.DEFAULT, forcesNew);
        return new NodeSettings()
                .tune(new NodeContext())
                .config(NodeSettings.config(name, cluster, HEARTBEAT_MS, ELECTION_MS))
                .files(target.mount())
                .index(HeapKeyIndex::new)
                .clients(identity -> link)
                .walRetainedBytes(8 * 1024)
                .clock(clock);
    }

    void cutPower(long seed) {
        if (node != null) {
            network.drop(memberId);
            node = null;
            disk.crash(seed);
        }
    }

    /** Puts the key that is named by this number. */
    void put(long key) {
        client.send(requests.buffer(), 0, requests.encode(Request.put(Long.toString(key), "v"), key));
    }

    /** Runs one cycle of each agent, and reports the keys whose puts were acknowledged. */
    void step(LongConsumer acknowledged) {
        step(node);
        for (byte[] frame = client.receive(); frame != null; frame = client.receive()) {
            UnsafeBuffer reply = new UnsafeBuffer(frame);
            MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(reply, 0);
            if (header.templateId() == PutReplyDecoder.TEMPLATE_ID) {
                acknowledged.accept(new PutReplyDecoder()
                        .wrapAndApplyHeader(reply, 0, header)
                        .correlationId());
            }
        }
    }

    private static void step(Node running) {
        running.nodeAgent().doWork();
        running.syncAgent().doWork();
        running.spaceAgent().doWork();
        running.writerAgent().doWork();
        running.checkpointAgent().doWork();
    }

    /**
     * The keys that an operator would get from a disk of this member, from the writes that it has set aside and by
     * forcing a new cluster on a copy of it.
     */
    Set<Long> recoverableKeys(SimDisk source) {
        Set<Long> keys = new HashSet<>();
        for (String name : source.names()) {
            if (name.startsWith(SetAsideWrites.PREFIX)) {
                PUT.matcher(new String(source.durableBytes(name), US_ASCII))
                        .results()
                        .map(put -> new String(Base64.getDecoder().decode(put.group(1)), US_ASCII))
                        .forEach(key -> keys.add(Long.parseLong(key)));
            }
        }
        if (!source.names().contains(Superblock.NAME) || isFenced(source)) {
            return keys;
        }
        Node forced = openForced(source.copy(), new SimClientLink(1, 1024), FeatureLevel.CURRENT, 1);
        Cursor cursor = forced.store().tree(TreeIds.KEYS).cursor();
        for (boolean found = cursor.first(); found; found = cursor.next()) {
            keys.add(cursor.key()
                    .buffer()
                    .parseLongAscii(cursor.key().offset(), cursor.key().length()));
        }
        return keys;
    }

    private static boolean isFenced(SimDisk source) {
        try (FileStore files = source.copy().mount();
                Superblock superblock = Superblock.open(files)) {
            return superblock.isStateLost();
        }
    }
}
