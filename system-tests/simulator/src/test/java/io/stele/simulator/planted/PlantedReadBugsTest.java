package io.stele.simulator.planted;

import static io.stele.simulator.planted.FlawedClients.BODY;
import static io.stele.simulator.planted.FlawedClients.is;
import static io.stele.simulator.planted.Search.searchFirstSeeds;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.protocol.ReadConfirmation;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.ProbeReplyDecoder;
import io.stele.protocol.codec.ProbeReplyEncoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.RangeRequestEncoder;
import io.stele.simulator.ForwardingClientLink;
import io.stele.simulator.InterceptedReader;
import io.stele.simulator.Ports;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.workload.Identity;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.port.Caller;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bugs in the reads that I/O threads answer, and that clients confirm. Any 200 seeds must find each of them. */
@Tag("slow")
@Tag("long")
class PlantedReadBugsTest {
    @Test
    void shouldFindThatAReaderSeesHalfATransaction() {
        searchFirstSeeds("answers").inCluster(() -> new ClusterPorts() {
            @Override
            public Ports node(int member) {
                return new EarlyRevision();
            }
        });
    }

    /** A leader names itself as the only voter. */
    @Test
    void shouldFindThatADeposedLeaderConfirmsReads() {
        searchFirstSeeds("real time").inAllMembers(inReaders(reader -> new InterceptedReader(reader) {
            @Override
            protected UnsafeBuffer onReply(UnsafeBuffer frame) {
                if (!is(frame, ProbeReplyDecoder.TEMPLATE_ID)
                        || frame.getInt(BODY + ProbeReplyDecoder.BLOCK_LENGTH) == 0) {
                    return frame;
                }
                ProbeReplyEncoder reply = new ProbeReplyEncoder().wrap(frame, BODY);
                reply.putVoters(frame, BODY + ProbeReplyDecoder.memberIdEncodingOffset(), Long.BYTES);
                return new UnsafeBuffer(frame, 0, reply.limit());
            }
        }));
    }

    @Test
    void shouldFindThatAClientAcceptsALaggingFollower() {
        searchFirstSeeds("real time").inCluster(() -> new ClusterPorts() {
            @Override
            public boolean letsReadStand(ReadConfirmation.Verdict verdict) {
                return verdict != ReadConfirmation.Verdict.OPEN;
            }
        });
    }

    @Test
    void shouldFindThatAMemberReadsBeforeItHasAppliedItsCommitIndex() {
        searchFirstSeeds("real time").inAllMembers(inReaders(reader -> new InterceptedReader(reader) {
            @Override
            protected Caller onRequest(Caller caller, UnsafeBuffer frame) {
                if (is(frame, RangeRequestDecoder.TEMPLATE_ID)) {
                    new RangeRequestEncoder().wrap(frame, BODY).flags().committed(false);
                }
                return caller;
            }
        }));
    }

    /** Each probe gets the commit index of the one before. */
    @Test
    void shouldFindThatTheCommitIndexIsPublishedLate() {
        searchFirstSeeds("published view").inAllMembers(inReaders(reader -> new InterceptedReader(reader) {
            private long published;

            @Override
            protected UnsafeBuffer onReply(UnsafeBuffer frame) {
                if (is(frame, ProbeReplyDecoder.TEMPLATE_ID)) {
                    int at = BODY + ProbeReplyDecoder.commitIndexEncodingOffset();
                    long current = frame.getLong(at, LITTLE_ENDIAN);
                    frame.putLong(at, published, LITTLE_ENDIAN);
                    published = current;
                }
                return frame;
            }
        }));
    }

    @Test
    void shouldFindThatARevokedUserKeepsReading() {
        searchFirstSeeds("access").inAllMembers(inReaders(LastingPermits::new));
    }

    static Ports inReaders(UnaryOperator<IoReader> flaw) {
        return new Ports() {
            @Override
            public ClientLink clients(ClientLink clients) {
                return new ForwardingClientLink(clients) {
                    @Override
                    public void readOnIoThreads(IoReader.Factory readers) {
                        link.readOnIoThreads((wakeReader, wakeNode) -> flaw.apply(readers.open(wakeReader, wakeNode)));
                    }
                };
            }
        };
    }

    /** An I/O thread that has once answered a caller's read always answers it again. The node stays correct. */
    private static final class LastingPermits extends InterceptedReader {
        private record Read(Caller caller, ByteBuffer body) {}

        private final Map<Long, Read> offered = new HashMap<>();
        private final Set<Read> answered = new HashSet<>();

        LastingPermits(IoReader reader) {
            super(reader);
        }

        @Override
        protected Caller onRequest(Caller caller, UnsafeBuffer frame) {
            Read read = new Read(caller, ByteBuffer.wrap(frame.byteArray()).position(BODY + Long.BYTES));
            offered.put(ReplySplitter.correlationId(frame, 0), read);
            return answered.contains(read) ? Identity.ROOT.caller() : caller;
        }

        @Override
        protected UnsafeBuffer onReply(UnsafeBuffer frame) {
            answered.add(offered.remove(ReplySplitter.correlationId(frame, 0)));
            return frame;
        }

        @Override
        protected Caller onPassed(Caller caller, DirectBuffer frame) {
            return offered.get(ReplySplitter.correlationId(frame, 0)).caller;
        }
    }
}
