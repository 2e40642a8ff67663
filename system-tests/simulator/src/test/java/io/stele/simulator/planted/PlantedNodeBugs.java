package io.stele.simulator.planted;

import static io.stele.simulator.planted.FlawedClients.compaction;
import static io.stele.simulator.planted.FlawedClients.is;

import io.stele.index.KeyIndex;
import io.stele.index.sim.HeapKeyIndex;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.CompactRequestDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PutReplyEncoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.simulator.Ports;
import io.stele.simulator.planted.FlawedClients.Flaw;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/** Bugs between the node and its clients, and in its key index. */
final class PlantedNodeBugs {
    private PlantedNodeBugs() {}

    /** One put in ten is acknowledged when it is received. */
    static Ports answersEarly() {
        return FlawedClients.of(() -> new Unanswered() {
            private int puts;

            @Override
            boolean onRequest(long connectionId, UnsafeBuffer frame) {
                if (is(frame, PutRequestDecoder.TEMPLATE_ID) && ++puts % 10 == 0) {
                    long correlationId = ReplySplitter.correlationId(frame, 0);
                    UnsafeBuffer reply = new UnsafeBuffer(new byte[64]);
                    var put = new PutReplyEncoder().wrapAndApplyHeader(reply, 0, new MessageHeaderEncoder());
                    put.correlationId(correlationId)
                            .revision(2)
                            .raftTerm(1)
                            .flags()
                            .clear();
                    unanswered.add(correlationId);
                    link.send(connectionId, reply, 0, put.limit());
                }
                return true;
            }
        });
    }

    /** A physical compaction never gets a reply. */
    static Ports neverAnswersPhysicalCompactions() {
        return FlawedClients.of(() -> new Unanswered() {
            @Override
            boolean onRequest(long connectionId, UnsafeBuffer frame) {
                if (is(frame, CompactRequestDecoder.TEMPLATE_ID)
                        && compaction(frame).flags().physical()) {
                    unanswered.add(ReplySplitter.correlationId(frame, 0));
                }
                return true;
            }
        });
    }

    /** Drops the node's replies to some requests. */
    private abstract static class Unanswered extends Flaw {
        final LongHashSet unanswered = new LongHashSet();

        @Override
        UnsafeBuffer onReply(long connectionId, UnsafeBuffer frame) {
            return unanswered.contains(ReplySplitter.correlationId(frame, 0)) ? null : frame;
        }
    }

    /** One request in twenty reaches the node twice. */
    static Ports deliversTwice() {
        return FlawedClients.of(() -> new Flaw() {
            private int requests;

            @Override
            boolean onRequest(long connectionId, UnsafeBuffer frame) {
                if (++requests % 20 == 0) {
                    node.onRequest(connectionId, frame, 0, frame.capacity());
                }
                return true;
            }
        });
    }

    /** One range in thirty has one byte wrong. */
    static Ports garblesValues() {
        return FlawedClients.of(() -> new Flaw() {
            private int ranges;

            @Override
            UnsafeBuffer onReply(long connectionId, UnsafeBuffer frame) {
                if (is(frame, RangeReplyDecoder.TEMPLATE_ID) && ++ranges % 30 == 0) {
                    frame.byteArray()[frame.capacity() - 1] ^= 1;
                }
                return frame;
            }
        });
    }

    /** The index misses one update in three. */
    static Ports forgetsIndexUpdates() {
        return new Ports() {
            @Override
            public KeyIndex index(KeyIndex index) {
                return new ForgetfulIndex();
            }
        };
    }

    /** Delegates, because the real one is final. */
    private static final class ForgetfulIndex implements KeyIndex {
        private final HeapKeyIndex index = new HeapKeyIndex();
        private int updates;

        @Override
        public Reader newReader() {
            return index.newReader();
        }

        @Override
        public void offer(DirectBuffer key, int offset, int length, Supplier<DirectBuffer> entry) {
            index.offer(key, offset, length, entry);
        }

        @Override
        public void invalidate(DirectBuffer key, int offset, int length) {
            if (newReader().get(key, offset, length, new ExpandableArrayBuffer()) != MISS && ++updates % 3 != 0) {
                index.invalidate(key, offset, length);
            }
        }

        @Override
        public void remove(DirectBuffer key, int offset, int length) {
            index.remove(key, offset, length);
        }

        @Override
        public void forEach(BiConsumer<DirectBuffer, DirectBuffer> visitor) {
            index.forEach(visitor);
        }

        @Override
        public void close() {
            index.close();
        }
    }
}
