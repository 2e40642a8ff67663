package io.stele.simulator.planted;

import static io.stele.simulator.planted.Search.search;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.log.Entry;
import io.stele.simulator.Ports;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.Profile;
import io.stele.simulator.planted.FlawedPeers.Flaw;
import io.stele.simulator.planted.FlawedPeers.Incoming;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.Superblock;
import io.stele.transport.peer.codec.ForwardedReplyDecoder;
import io.stele.transport.peer.codec.ForwardedReplyEncoder;
import io.stele.transport.peer.codec.ForwardedRequestDecoder;
import io.stele.transport.peer.codec.ForwardedRequestEncoder;
import io.stele.transport.peer.codec.IntroductionDecoder;
import io.stele.transport.peer.codec.IntroductionEncoder;
import io.stele.transport.peer.codec.SnapshotChunkDecoder;
import io.stele.transport.peer.codec.SnapshotChunkEncoder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bugs in the messages between members. */
@Tag("slow")
class PlantedPeerBugsTest {

    private static Supplier<Flaw> changingMessages(MessageType type, Consumer<Message> change) {
        return changingFrames(frame -> frame.is(type), frame -> frame.change(change));
    }

    private static Supplier<Flaw> changingFrames(Predicate<PeerFrame> selected, Consumer<PeerFrame> change) {
        return droppingMessages(frame -> {
            if (selected.test(frame)) {
                change.accept(frame);
            }
            return true;
        });
    }

    private static Supplier<Flaw> droppingMessages(Predicate<PeerFrame> kept) {
        return () -> new Flaw() {
            @Override
            boolean onSend(long to, PeerFrame frame) {
                return kept.test(frame);
            }
        };
    }

    /** A member acknowledges one entry more than it has synced. */
    @Test
    void shouldFindThatOneEntryTooManyIsAcknowledged() {
        search(Profile.FAULTS, "acknowledged is durable").inPeers(changingMessages(MessageType.APPEND_REPLY, reply -> {
            if (!reply.refused()) {
                reply.log(reply.logIndex() + 1, 0);
            }
        }));
    }

    /** A follower acknowledges an append that does not match its log. */
    @Test
    void shouldFindThatARejectedAppendIsAcknowledged() {
        search(Profile.ELECTIONS, "acknowledged is durable", "committed is durable")
                .inPeers(changingMessages(
                        MessageType.APPEND_REPLY, reply -> reply.refused(false).needsSnapshot(false)));
    }

    /** A member votes for every candidate. */
    @Test
    void shouldFindThatEveryCandidateGetsAVote() {
        search(Profile.ELECTIONS, "vote durable", "one vote")
                .inPeers(changingMessages(MessageType.VOTE_REPLY, reply -> reply.refused(false)));
    }

    /** A leader tells every member its own commit index, whatever the member is known to hold. */
    @Test
    void shouldFindThatHeartbeatsCommitTooMuch() {
        search(Profile.FAULTS, "commit:").inPeers(() -> new Flaw() {
            private long commit;

            @Override
            boolean onSend(long to, PeerFrame frame) {
                if (frame.is(MessageType.APPEND)) {
                    commit = Math.max(
                            commit, frame.raft().logIndex() + frame.raft().entryCount());
                } else if (frame.is(MessageType.HEARTBEAT)) {
                    frame.change(heartbeat -> heartbeat.commit(commit));
                }
                return true;
            }
        });
    }

    /** An append says that one entry more is committed than is. */
    @Test
    void shouldFindThatAppendsCommitTooMuch() {
        search(Profile.FAULTS, "commit:")
                .inPeers(changingMessages(MessageType.APPEND, append -> append.commit(append.commit() + 1)));
    }

    /** The incarnation handshake never reports a rollback. */
    @Test
    void shouldFindThatPeersDoNotRecognizeAMemberThatLostItsDisk() {
        search(Profile.LOST_DISKS, "leader completeness", "commit:", "one vote", "election safety")
                .inPeers(() -> new Flaw() {
                    private long bootId;
                    private long incarnation;

                    @Override
                    boolean onSend(long to, PeerFrame frame) {
                        if (frame.templateId == IntroductionDecoder.TEMPLATE_ID) {
                            bootId = introduction(frame).bootId();
                            incarnation = introduction(frame).incarnation();
                        }
                        return true;
                    }

                    @Override
                    boolean onReceive(long from, PeerFrame frame) {
                        if (frame.templateId == IntroductionDecoder.TEMPLATE_ID
                                && introduction(frame).knownIncarnation() >= incarnation
                                && introduction(frame).knownBootId() != bootId) {
                            new IntroductionEncoder()
                                    .wrap(frame.bytes, PeerFrame.BODY)
                                    .knownIncarnation(incarnation)
                                    .knownBootId(bootId);
                        }
                        return true;
                    }

                    private IntroductionDecoder introduction(PeerFrame frame) {
                        return new IntroductionDecoder()
                                .wrap(frame.bytes, PeerFrame.BODY, IntroductionDecoder.BLOCK_LENGTH, 0);
                    }
                });
    }

    /** A follower does not wait for the read index that it was given. */
    @Test
    void shouldFindThatReadsDoNotWaitForTheirIndex() {
        search(Profile.FAULTS, "real time").inPeers(() -> new Flaw() {
            @Override
            boolean onReceive(long from, PeerFrame frame) {
                if (frame.is(MessageType.READ_REPLY)) {
                    frame.change(reply -> reply.log(0, 0));
                }
                return true;
            }
        });
    }

    /** A leader counts a read index as confirmed as soon as it has sent the heartbeats. */
    @Test
    void shouldFindThatReadsDoNotAskAQuorum() {
        search(Profile.ELECTIONS, "real time").inPeers(() -> new Flaw() {
            @Override
            boolean onSend(long to, PeerFrame frame) {
                if (frame.is(MessageType.HEARTBEAT)) {
                    PeerFrame answer = new PeerFrame(frame.bytes, 0, frame.bytes.capacity());
                    answer.change(reply -> reply.reset(MessageType.HEARTBEAT_REPLY, to, 0, reply.term())
                            .round(frame.raft().round()));
                    forged.add(new Incoming(to, answer.bytes));
                }
                return true;
            }
        });
    }

    /** A leader does not deduplicate forwarded requests. */
    @Test
    void shouldFindThatARepeatedForwardedRequestIsAppliedTwice() {
        search(Profile.REPEATED_FRAMES, "exactly once").inPeers(() -> new Flaw() {
            private final Set<String> seen = new HashSet<>();
            private long renumbered = 1L << 40;

            @Override
            boolean onReceive(long from, PeerFrame frame) {
                if (frame.templateId == ForwardedRequestDecoder.TEMPLATE_ID) {
                    int at = PeerFrame.BODY + ForwardedRequestDecoder.requestIdEncodingOffset();
                    if (!seen.add(from + " " + frame.bytes.getLong(at))) {
                        frame.bytes.putLong(at, ++renumbered, ForwardedRequestEncoder.BYTE_ORDER);
                    }
                }
                return true;
            }
        });
    }

    /** A leader reports an applied forwarded request as not applied. */
    @Test
    void shouldFindThatAnAppliedRequestIsReportedAsRefused() {
        search(Profile.FAULTS, "unknown outcome", "exactly once").inPeers(() -> new Flaw() {
            private int count;

            @Override
            boolean onSend(long to, PeerFrame frame) {
                if (frame.templateId == ForwardedReplyDecoder.TEMPLATE_ID && ++count % 10 == 0) {
                    frame.bytes.putByte(PeerFrame.BODY + ForwardedReplyEncoder.outcomeEncodingOffset(), (byte) 1);
                }
                return true;
            }
        });
    }

    /** A forwarded request gets the reply to the previous one. */
    @Test
    void shouldFindThatForwardedRepliesAreMixedUp() {
        search(Profile.FAULTS, "answers").inPeers(() -> new Flaw() {
            private final Map<Long, Long> last = new HashMap<>();

            @Override
            boolean onSend(long to, PeerFrame frame) {
                if (frame.templateId == ForwardedReplyDecoder.TEMPLATE_ID) {
                    int at = PeerFrame.BODY + ForwardedReplyEncoder.requestIdEncodingOffset();
                    long id = frame.bytes.getLong(at);
                    Long other = last.put(to, id);
                    if (other != null) {
                        frame.bytes.putLong(at, other);
                    }
                }
                return true;
            }
        });
    }

    /** The last byte of a snapshot chunk is wrong. */
    @Test
    void shouldFindThatSnapshotsAreGarbled() {
        search(Profile.SNAPSHOTS, "liveness").inPeers(onChunks(chunk -> {
            int last = chunk.bytes.capacity() - 1;
            if (chunk.bytes.getByte(PeerFrame.BODY + SnapshotChunkDecoder.lastEncodingOffset()) == 0) {
                chunk.bytes.putByte(last, (byte) (chunk.bytes.getByte(last) + 1));
            }
        }));
    }

    /** A snapshot says that it covers one entry more than it does. */
    @Test
    void shouldFindThatSnapshotsCoverTooMuch() {
        search(Profile.SNAPSHOTS, "liveness").inPeers(onChunks(chunk -> {
            int at = PeerFrame.BODY + SnapshotChunkDecoder.logIndexEncodingOffset();
            long index = chunk.bytes.getLong(at, SnapshotChunkEncoder.BYTE_ORDER);
            chunk.bytes.putLong(at, index + 1, SnapshotChunkEncoder.BYTE_ORDER);
        }));
    }

    private static Supplier<Flaw> onChunks(Consumer<PeerFrame> change) {
        return changingFrames(frame -> frame.templateId == SnapshotChunkDecoder.TEMPLATE_ID, change);
    }

    /** A follower never reports a rejected append. */
    @Test
    void shouldFindThatRejectedAppendsAreNotAnswered() {
        search(Profile.ELECTIONS, "liveness")
                .inPeers(droppingMessages(frame ->
                        !frame.is(MessageType.APPEND_REPLY) || !frame.raft().refused()));
    }

    /** Followers do not reply to heartbeats. */
    @Test
    void shouldFindThatHeartbeatsAreNotAnswered() {
        search(Profile.FAULTS, "liveness").inPeers(droppingMessages(frame -> !frame.is(MessageType.HEARTBEAT_REPLY)));
    }

    /** Every vote reply is lost. */
    @Test
    void shouldFindThatVotesAreLost() {
        search(Profile.FAULTS, "liveness").inPeers(droppingMessages(frame -> !frame.is(MessageType.VOTE_REPLY)));
    }

    /** Election timeouts are thirty times as long as they are set. */
    @Test
    void shouldFindThatElectionsBeginMuchTooLate() {
        search(Profile.FAULTS, "liveness").inCluster(() -> new ClusterPorts() {
            @Override
            public int electionMs(int electionMs) {
                return 30 * electionMs;
            }
        });
    }

    /** A restart finds the superblock as it was at the previous crash. */
    @Test
    void shouldFindThatACrashRollsBackTheSuperblock() {
        search(Profile.CRASHES, "trust").inCluster(() -> new ClusterPorts() {
            private final Map<Integer, byte[]> before = new HashMap<>();

            @Override
            public Ports node(int member) {
                return new Ports() {
                    @Override
                    public void afterCrash(SimDisk disk) {
                        boolean exists = disk.names().contains(Superblock.NAME);
                        byte[] old = exists ? before.put(member, disk.bytes(Superblock.NAME)) : null;
                        if (old != null) {
                            disk.replace(Superblock.NAME, old);
                        }
                    }
                };
            }
        });
    }

    /** Entries are sent with the term of the message instead of their own. */
    @Test
    void shouldFindThatEntriesAreSentUnderNewTerms() {
        search(Profile.ELECTIONS, "log matching", "commit:").inPeers(changingMessages(MessageType.APPEND, append -> {
            for (int i = 0; i < append.entryCount(); i++) {
                Entry entry = append.entries().get(i);
                entry.wrap(
                        entry.logIndex(), append.term(), entry.type(), entry.buffer(), entry.offset(), entry.length());
            }
        }));
    }
}
