package io.stele.simulator.planted;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.consensus.Role;
import io.stele.consensus.log.Entry;
import io.stele.server.node.Node;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.storage.wal.EntryView;
import io.stele.transport.RequestFrame;
import io.stele.transport.codec.LeaseCheckpointRequestDecoder;
import io.stele.transport.codec.MessageHeaderDecoder;
import java.util.IdentityHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/** Bugs in a leader's lease checkpoints. */
final class PlantedLeaseBugs {
    private static final int ITEM_LENGTH = 3 * Long.BYTES;
    private static final int SECONDS_AT = 2 * Long.BYTES;

    private PlantedLeaseBugs() {}

    /** The checkpoint of a renewed lease records one remaining second. */
    static ClusterPorts checkpointsRenewedLeasesAsOld() {
        return new ClusterPorts() {
            private final IdentityHashMap<Node, Long> seen = new IdentityHashMap<>();
            private final EntryView entry = new EntryView();

            @Override
            public void afterTurn(Node node) {
                long last = node.log().lastIndex();
                Long from = seen.put(node, last);
                boolean leads = node.raft().role() == Role.LEADER;
                for (long logIndex = from == null ? last : from + 1; leads && logIndex <= last; logIndex++) {
                    if (node.log().read(logIndex, entry) && entry.type() == Entry.COMMAND) {
                        UnsafeBuffer copy = new UnsafeBuffer(new byte[entry.length()]);
                        copy.putBytes(0, entry.buffer(), entry.offset(), entry.length());
                        if (age(copy)) {
                            node.raft().propose(Entry.COMMAND, copy, 0, copy.capacity());
                        }
                    }
                }
            }
        };
    }

    /** False if it is not about renewals. */
    private static boolean age(UnsafeBuffer command) {
        if (RequestFrame.templateId(command, 0) != LeaseCheckpointRequestDecoder.TEMPLATE_ID) {
            return false;
        }
        LeaseCheckpointRequestDecoder d = new LeaseCheckpointRequestDecoder();
        d.wrapAndApplyHeader(command, 0, new MessageHeaderDecoder());
        int from = d.limit() + LeaseCheckpointRequestDecoder.leasesHeaderLength();
        boolean isRenewal = command.getLong(from + SECONDS_AT, LITTLE_ENDIAN) == 0;
        for (int at = from; at < from + d.leasesLength(); at += ITEM_LENGTH) {
            command.putLong(at + SECONDS_AT, 1, LITTLE_ENDIAN);
        }
        return isRenewal;
    }
}
