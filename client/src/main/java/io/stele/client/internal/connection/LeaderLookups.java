package io.stele.client.internal.connection;

import io.stele.client.MemberListResult;
import io.stele.client.Outcome;
import io.stele.client.ReplyHandler;
import io.stele.client.internal.RandomBackoff;
import io.stele.client.internal.Scheduler;
import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.codec.RequestWriter;
import io.stele.client.internal.request.Authenticator;
import io.stele.client.internal.request.ClientCore;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.ErrorCode;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Asks the member of a {@link ConnectionSlot} for the members and their leader, which also shows that it is alive. */
final class LeaderLookups {
    private static final long REPEAT_MIN_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A login may take this many answer timeouts, because the server hashes the password. */
    private static final int LOGIN_TIMEOUT_FACTOR = 4;

    private final Connections connections;
    private final ClientCore client;
    private final ConnectionSlot slot;
    private final Scheduler scheduler;
    private final HeapBuffer request = new HeapBuffer(new RequestWriter().memberList(false));

    /** The connection with a lookup in progress, or null. */
    private @Nullable MemberConnection asked;

    private volatile long startedNs;

    /** The lookups in a row that have found no leader. */
    private int failureCount;

    LeaderLookups(Connections connections, ConnectionSlot slot) {
        this.connections = connections;
        client = connections.client;
        this.slot = slot;
        scheduler = client.settings.scheduler;
        startedNs = scheduler.nanoTime();
    }

    /** Starts a lookup if this is the slot's connection, and none is in progress. */
    void start(@Nullable MemberConnection connection) {
        synchronized (this) {
            if (!client.settings.isCluster()
                    || connection == null
                    || asked == connection
                    || slot.connection() != connection) {
                return;
            }
            asked = connection;
            startedNs = scheduler.nanoTime();
        }
        new Lookup(connection).send();
    }

    /** Likewise, unless the last one began less than this long ago. */
    void startIfOlder(MemberConnection connection, long ageNs, long nowNs) {
        if (nowNs - startedNs >= ageNs) {
            start(connection);
        }
    }

    /** A few lookups fit into the silence limit, so that a member that answers them is not taken for hung. */
    private synchronized long nextDelayNs() {
        return new RandomBackoff(REPEAT_MIN_NS, Math.max(REPEAT_MIN_NS, connections.silenceLimitNs() / 4))
                .delayNs(failureCount++, scheduler);
    }

    private final class Lookup implements ReplyHandler {
        private final MemberConnection queried;
        private final long firstNs = scheduler.nanoTime();

        Lookup(MemberConnection queried) {
            this.queried = queried;
        }

        void send() {
            if (slot.connection() != queried) {
                done();
            } else if (queried.sendReserved(request, this) < 0) {
                client.schedule(this::send, nextDelayNs());
            }
        }

        @Override
        public void onReply(long token, DirectBuffer buffer, int offset, int length) {
            ReplyReader reader = new ReplyReader(client.headers);
            MessageSequence reply = reader.begin(queried.identity(), buffer, offset, length);
            long leaderId = reader.leaderId(reply);
            Set<Long> replicaIds = new HashSet<>();
            MemberListResult result = reader.members(reply, replicaIds);
            connections.endpoints.learn(result.members(), replicaIds, leaderId, result.header());

            if (leaderId != 0) {
                queried.heard();
                synchronized (LeaderLookups.this) {
                    failureCount = 0;
                }
                done();
                slot.onLeader();
            } else if (slot.isDirect()) {
                retry();
            } else { // a light client sits an election out, and asks again only if its requests still wait
                queried.heard();
                client.schedule(this::done, nextDelayNs());
                slot.onNoLeader(queried);
            }
        }

        @Override
        public void onFailure(long token, ErrorCode code, Outcome outcome, String text) {
            if (code == ErrorCode.UNAVAILABLE || ErrorTexts.etcdError(text) == ApiError.NOT_FOR_LEARNER) {
                retry();
                return;
            }
            done();
            if (Authenticator.isDenial(text)) {
                onDenied();
            }
        }

        /** A partitioned member never names a leader, and one without state refuses the request. */
        private void retry() {
            boolean hasTimedOut = scheduler.nanoTime() - firstNs > connections.silenceLimitNs();
            if (hasTimedOut && mayLeave()) {
                done();
                slot.leave(queried);
            } else {
                client.schedule(this::send, nextDelayNs());
            }
        }

        /** The member lists the members only after a login, which never finishes if the member has no leader. */
        private void onDenied() {
            queried.heard();
            Authenticator authenticator = client.authenticator();
            Authenticator.Token rejected = authenticator.token();
            queried.schedule(
                    () -> {
                        if (authenticator.isLoginPending() && authenticator.token() == rejected && mayLeave()) {
                            slot.leave(queried);
                        }
                    },
                    LOGIN_TIMEOUT_FACTOR * connections.silenceLimitNs());
        }

        private boolean mayLeave() {
            return slot.connection() == queried && connections.endpoints.count() > 1;
        }

        private void done() {
            synchronized (LeaderLookups.this) {
                if (asked == queried) {
                    asked = null;
                }
            }
        }
    }
}
