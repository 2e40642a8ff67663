package io.stele.simulator.planted;

import static io.stele.simulator.planted.FlawedClients.BODY;
import static io.stele.simulator.planted.FlawedClients.REVISION_AT;
import static io.stele.simulator.planted.FlawedClients.START_AT;
import static io.stele.simulator.planted.FlawedClients.is;
import static io.stele.simulator.planted.Search.search;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.consensus.Role;
import io.stele.consensus.log.Entry;
import io.stele.node.Node;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.LeaseCheckpointRequestDecoder;
import io.stele.protocol.codec.LeaseKeepAliveReplyDecoder;
import io.stele.protocol.codec.LeaseKeepAliveReplyEncoder;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.WatchCreateRequestDecoder;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.protocol.codec.WatchEventDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.protocol.codec.WatchProgressReplyDecoder;
import io.stele.protocol.codec.WatchProgressReplyEncoder;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.Profile;
import io.stele.simulator.planted.FlawedClients.Flaw;
import io.stele.storage.wal.EntryView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** etcd's past bugs in watches and keep-alives, recreated between a node and its clients. Numbers are etcd issues. */
@Tag("slow")
class PlantedWatchBugsTest {
    private static final int ITEM_LENGTH = 3 * Long.BYTES;
    private static final int SECONDS_AT = 2 * Long.BYTES;
    private static final int FRAGMENT_AT = BODY + WatchEventsDecoder.fragmentEncodingOffset();
    private static final int EVENT_COUNT_AT = BODY + WatchEventsDecoder.eventCountEncodingOffset();

    /** Progress notifications carry the member's revision, regardless of undelivered events: #15220. */
    @Test
    void shouldFindThatProgressIsAheadOfTheEvents() {
        search(Profile.WATCHES, "watch bookmark").inClients(() -> new Flaw() {
            @Override
            UnsafeBuffer onReply(long connectionId, UnsafeBuffer frame) {
                if (is(frame, WatchProgressReplyDecoder.TEMPLATE_ID)) {
                    frame.putLong(REVISION_AT, known, LITTLE_ENDIAN);
                }
                return frame;
            }
        });
    }

    /** A watch from a revision that the member does not have yet begins with what it has: #15271. */
    @Test
    void shouldFindThatAWatchOfAFutureRevisionBeginsInThePast() {
        search(Profile.WATCHES, "watch unique").inClients(() -> new Flaw() {
            @Override
            boolean onRequest(long connectionId, UnsafeBuffer frame) {
                if (is(frame, WatchCreateRequestDecoder.TEMPLATE_ID)
                        && frame.getLong(START_AT, LITTLE_ENDIAN) > known + 1) {
                    frame.putLong(START_AT, Math.max(1, known - 3), LITTLE_ENDIAN);
                }
                return true;
            }
        });
    }

    /** A watch from a future revision gets a progress notification for an earlier one: #20221. */
    @Test
    void shouldFindThatAWatchOfAFutureRevisionGetsEarlierProgress() {
        search(Profile.WATCHES, "watch bookmark").inClients(() -> new Flaw() {
            private final Set<Long> future = new HashSet<>();

            @Override
            boolean onRequest(long connectionId, UnsafeBuffer frame) {
                if (is(frame, WatchCreateRequestDecoder.TEMPLATE_ID)
                        && frame.getLong(START_AT, LITTLE_ENDIAN) > known + 5
                        && (frame.getByte(BODY + WatchCreateRequestDecoder.flagsEncodingOffset()) & 2) != 0) {
                    future.add(ReplySplitter.correlationId(frame, 0));
                }
                return true;
            }

            @Override
            UnsafeBuffer onReply(long connectionId, UnsafeBuffer frame) {
                boolean isCreated = is(frame, WatchCreatedReplyDecoder.TEMPLATE_ID);
                if (!isCreated || !future.remove(ReplySplitter.correlationId(frame, 0))) {
                    return frame;
                }
                var created = new WatchCreatedReplyDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder());
                UnsafeBuffer progress = new UnsafeBuffer(new byte[128]);
                WatchProgressReplyEncoder e = new WatchProgressReplyEncoder();
                e.wrapAndApplyHeader(progress, 0, new MessageHeaderEncoder())
                        .correlationId(0)
                        .revision(created.revision())
                        .raftTerm(1)
                        .watchId(created.watchId())
                        .synced((short) 1)
                        .flags()
                        .clear()
                        .partial(true);
                link.send(connectionId, frame, 0, frame.capacity());
                link.send(connectionId, progress, 0, e.limit());
                return null;
            }
        });
    }

    /** Deletions at a compact revision are gone: #18089. */
    @Test
    void shouldFindThatDeletionsAtTheCompactRevisionAreLost() {
        search(Profile.WATCHED_COMPACTIONS, "watch reliable", "watch bookmark").inClients(() -> new Flaw() {
            @Override
            UnsafeBuffer onReply(long connectionId, UnsafeBuffer frame) {
                return withoutDeletions(frame, event -> compacted.contains(event.modRevision()));
            }
        });
    }

    /** Deletions in a watch's first revision are lost if that revision is being compacted: #19179. */
    @Test
    void shouldFindThatDeletionsAtAWatchsStartAreLostDuringCompaction() {
        search(Profile.WATCHED_COMPACTIONS, "watch reliable", "watch bookmark").inClients(() -> new Flaw() {
            @Override
            UnsafeBuffer onReply(long connectionId, UnsafeBuffer frame) {
                return withoutDeletions(frame, event -> {
                    boolean isFirst = starts.containsKey(connectionId + "/" + event.modRevision());
                    return isFirst && compacted.contains(event.modRevision());
                });
            }
        });
    }

    /** Events for a slow reader are sometimes dropped: #17529. */
    @Test
    void shouldFindThatSlowReadersLoseEvents() {
        search(Profile.WATCHES, "watch reliable", "watch bookmark").inClients(() -> new Flaw() {
            private int count;

            @Override
            UnsafeBuffer onReply(long connectionId, UnsafeBuffer frame) {
                boolean isLost = is(frame, WatchEventsDecoder.TEMPLATE_ID)
                        && link.queuedBytes(connectionId) > 200
                        && ++count % 10 == 0;
                return isLost ? null : frame;
            }
        });
    }

    /** A watch is opened again one revision too late. */
    @Test
    void shouldFindThatWatchesResumeTooLate() {
        search(Profile.WATCHES, "watch reliable", "watch bookmark").inClients(() -> new Flaw() {
            @Override
            boolean onRequest(long connectionId, UnsafeBuffer frame) {
                if (is(frame, WatchCreateRequestDecoder.TEMPLATE_ID) && frame.getLong(START_AT, LITTLE_ENDIAN) > 0) {
                    frame.putLong(START_AT, frame.getLong(START_AT, LITTLE_ENDIAN) + 1, LITTLE_ENDIAN);
                }
                return true;
            }
        });
    }

    /** Fragments of a revision are sent as whole revisions. */
    @Test
    void shouldFindThatFragmentsAreNotFlagged() {
        search(Profile.WATCHES, "watch reliable", "watch atomic").inClients(() -> new Flaw() {
            @Override
            UnsafeBuffer onReply(long connectionId, UnsafeBuffer frame) {
                if (is(frame, WatchEventsDecoder.TEMPLATE_ID)) {
                    frame.putByte(FRAGMENT_AT, (byte) 0);
                }
                return frame;
            }
        });
    }

    /** A member confirms a renewal without checking that it is still the leader: #15247. */
    @Test
    void shouldFindThatAMemberRenewsLeasesWithoutTheRightTo() {
        search(Profile.LEASES, "lease", "answers").inClients(() -> new Flaw() {
            private final Map<Long, Long> ttls = new HashMap<>();

            @Override
            boolean onRequest(long connectionId, UnsafeBuffer frame) {
                if (!is(frame, LeaseKeepAliveRequestDecoder.TEMPLATE_ID)) {
                    return true;
                }
                var d = new LeaseKeepAliveRequestDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder());
                Long ttl = ttls.get(d.leaseId());
                if (ttl == null) {
                    return true;
                }
                UnsafeBuffer reply = new UnsafeBuffer(new byte[128]);
                LeaseKeepAliveReplyEncoder e = new LeaseKeepAliveReplyEncoder();
                e.wrapAndApplyHeader(reply, 0, new MessageHeaderEncoder())
                        .correlationId(d.correlationId())
                        .revision(known)
                        .raftTerm(1);
                e.leaseId(d.leaseId()).ttl(ttl).flags().clear();
                link.send(connectionId, reply, 0, e.limit());
                return false;
            }

            @Override
            UnsafeBuffer onReply(long connectionId, UnsafeBuffer frame) {
                if (is(frame, LeaseKeepAliveReplyDecoder.TEMPLATE_ID)) {
                    var d = new LeaseKeepAliveReplyDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder());
                    if (d.ttl() > 0) {
                        ttls.put(d.leaseId(), d.ttl());
                    }
                }
                return frame;
            }
        });
    }

    private static UnsafeBuffer withoutDeletions(UnsafeBuffer frame, Predicate<WatchEventDecoder> lost) {
        if (!is(frame, WatchEventsDecoder.TEMPLATE_ID)) {
            return frame;
        }
        UnsafeBuffer kept = new UnsafeBuffer(new byte[frame.capacity()]);
        MessageSequence m = new MessageSequence().wrap(frame, 0, frame.capacity());
        int length = 0;
        int count = 0;
        long revision = 0;
        boolean isLost = false;
        while (m.next()) {
            if (m.templateId() == WatchEventDecoder.TEMPLATE_ID) {
                WatchEventDecoder event = new WatchEventDecoder();
                event.wrap(m.buffer(), m.bodyOffset(), m.blockLength(), m.version());
                isLost = event.flags().deleted() && lost.test(event);
                count += isLost ? 0 : 1;
                revision = isLost ? revision : event.modRevision();
            }
            if (!isLost) {
                kept.putBytes(length, frame, m.messageOffset(), m.messageLength());
                length += m.messageLength();
            }
        }
        if (length == frame.capacity()) {
            return frame;
        }
        kept.putInt(EVENT_COUNT_AT, count, LITTLE_ENDIAN);
        kept.putLong(REVISION_AT, revision, LITTLE_ENDIAN);
        return count == 0 ? null : new UnsafeBuffer(kept, 0, length);
    }

    @Test
    void shouldFindThatClocksAreTooFast() {
        search(Profile.LEASES, "lease never early").inCluster(() -> clock(3, 2));
    }

    @Test
    void shouldFindThatClocksAreTooSlow() {
        search(Profile.LEASES, "lease not too late").inCluster(() -> clock(1, 2));
    }

    private static ClusterPorts clock(int times, int over) {
        return new ClusterPorts() {
            @Override
            public NanoClock clock(NanoClock clock) {
                return () -> clock.nanoTime() / over * times;
            }
        };
    }

    /** A waiter takes the lock once no key is ahead of it, even if its own key has expired (etcd issue 11456). */
    @Test
    void shouldFindThatALockIsTakenWithAnExpiredLease() {
        search(Profile.LOCKS, "lock").inCluster(() -> new ClusterPorts() {
            @Override
            public boolean lockersCheckTheirOwnKey() {
                return false;
            }
        });
    }

    /** The checkpoint of a renewed lease records one remaining second. */
    @Test
    void shouldFindThatRenewedLeasesAreCheckpointedAsOld() {
        search(Profile.LEASE_CHECKPOINTS, "lease").inCluster(() -> new ClusterPorts() {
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
        });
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
