package io.stele.admin.migrate;

import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.ContinuationDecoder;
import io.stele.protocol.codec.FollowAction;
import io.stele.protocol.codec.FollowReplyDecoder;
import io.stele.protocol.codec.FollowRequestEncoder;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.LeaseItemDecoder;
import io.stele.protocol.codec.LeaseLeasesReplyDecoder;
import io.stele.protocol.codec.LeaseLeasesRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.MetricsReplyDecoder;
import io.stele.protocol.codec.MetricsRequestEncoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.RangeRequestEncoder;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import io.stele.protocol.codec.WatchCanceledReplyDecoder;
import io.stele.protocol.codec.WatchCreateRequestEncoder;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.protocol.codec.WatchEventDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.protocol.codec.WatchProgressReplyDecoder;
import io.stele.protocol.codec.WatchProgressRequestEncoder;
import io.stele.server.inquiry.AdminConnection;
import io.stele.settings.ListenUrl;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerDialer;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.source.SourceKey;
import io.stele.transport.tls.TlsContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToIntBiFunction;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A native connection to one member of the cluster that follows etcd. After an {@link IOException} a new connection
 * may succeed; a {@link KeySourceException} needs the operator.
 */
final class SteleMember implements AutoCloseable {
    private static final int TIMEOUT_MS = 10_000;
    private static final long PING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int IN_FLIGHT_MAX = 256;
    private static final byte[] NOTHING = {};

    /** The cluster's state as of the newest reply. */
    record State(boolean follows, long revision, long compactRevision, long accessNumber) {}

    /** A member's {@code --max-request-bytes} and {@code --max-txn-ops}. */
    record Limits(long requestBytesMax, long txnOpsMax) {}

    private final String endpoint;
    private final boolean hasUser;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final AdminConnection connection;
    private State state = new State(true, 0, -1, 0);
    private long correlationId;
    private int inFlightCount;

    SteleMember(String endpoint, Clusters.Access access) throws IOException {
        this.endpoint = endpoint;
        hasUser = access.user() != null;
        ListenUrl url = ListenUrl.parse("--stele-endpoints", endpoint);
        PeerDialer dialer = new PeerDialer(url.isTls() ? TlsContext.forClient(access.tls()) : null);
        try {
            connection = AdminConnection.open(dialer, new PeerAddress(url.host(), url.port(), url.isTls()), TIMEOUT_MS);
        } catch (IOException e) {
            throw explain(e);
        }
        try {
            if (hasUser) {
                logIn(access.user().split(":", 2));
            }
            call(FollowAction.REPORT, 0);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private void logIn(String[] nameAndPassword) throws IOException {
        try {
            connection.logIn(nameAndPassword[0], nameAndPassword[1]);
        } catch (IOException e) {
            throw explain(e);
        }
    }

    State state() {
        return state;
    }

    /** Sends a request without records, and waits for all replies. */
    State call(FollowAction action, long number) throws IOException {
        awaitReplies();
        send(action, number, 0, false, NOTHING);
        return awaitReplies();
    }

    /** Reports etcd's revision, and its ID, by which its Java clients know that Stele continues their timeline. */
    State report(long revision, long clusterId) throws IOException {
        awaitReplies();
        ByteBuffer records = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        send(FollowAction.REPORT, revision, 0, false, records.putLong(clusterId).array());
        return awaitReplies();
    }

    /** Waits only if too many requests are in flight. A later call reports a refusal. */
    void send(FollowAction action, long number, int part, boolean isPartial, byte[] records) throws IOException {
        awaitRepliesBeyond(IN_FLIGHT_MAX - 1);
        send((buffer, offset) -> new FollowRequestEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .correlationId(++correlationId)
                .sessionId(0)
                .sequence(0)
                .number(number)
                .timeMs(System.currentTimeMillis())
                .part(part)
                .partial((short) (isPartial ? 1 : 0))
                .action(action)
                .putRecords(records, 0, records.length)
                .limit());
        inFlightCount++;
    }

    State awaitReplies() throws IOException {
        awaitRepliesBeyond(0);
        return state;
    }

    /** Replies may overtake each other, and each part of the state changes in one direction. */
    private void awaitRepliesBeyond(int count) throws IOException {
        for (; inFlightCount > count; inFlightCount--) {
            FollowReplyDecoder reply = receive(FollowReplyDecoder.TEMPLATE_ID).decode(new FollowReplyDecoder());
            state = new State(
                    state.follows && reply.flags().more(),
                    Math.max(state.revision, reply.revision()),
                    Math.max(state.compactRevision, reply.compactRevision()),
                    Math.max(state.accessNumber, reply.accessNumber()));
        }
    }

    /** The list is the member's own, so a linearizable read precedes it. */
    Set<Long> leaseIds() throws IOException {
        keys(new byte[1], 0, 1);
        send((buffer, offset) -> new LeaseLeasesRequestEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .correlationId(++correlationId)
                .limit());
        Set<Long> leaseIds = new HashSet<>();
        LeaseItemDecoder item = new LeaseItemDecoder();
        receiveParts(
                LeaseLeasesReplyDecoder.TEMPLATE_ID,
                part -> leaseIds.add(part.decode(item).leaseId()));
        return leaseIds;
    }

    /** The first keys from this one on, at a revision. */
    List<SourceKey> keys(byte[] from, long revision, int limit) throws IOException {
        awaitReplies();
        send((buffer, offset) -> {
            RangeRequestEncoder range = new RangeRequestEncoder().wrapAndApplyHeader(buffer, offset, header);
            range.correlationId(++correlationId).revision(revision).pairLimit(limit);
            range.minModRevision(0).maxModRevision(0).minCreateRevision(0).maxCreateRevision(0);
            range.sortOrder(SortOrder.NONE).sortTarget(SortTarget.KEY).flags().clear();
            return range.putKey(from, 0, from.length)
                    .putRangeEnd(new byte[1], 0, 1)
                    .limit();
        });
        List<SourceKey> keys = new ArrayList<>();
        KeyValueDecoder pair = new KeyValueDecoder();
        receiveParts(RangeReplyDecoder.TEMPLATE_ID, part -> {
            byte[] key = new byte[part.decode(pair).keyLength()];
            pair.getKey(key, 0, key.length);
            byte[] value = new byte[pair.valueLength()];
            pair.getValue(value, 0, value.length);
            keys.add(new SourceKey(
                    ByteBuffer.wrap(key),
                    ByteBuffer.wrap(value),
                    pair.createRevision(),
                    pair.modRevision(),
                    pair.version(),
                    pair.lease()));
        });
        return keys;
    }

    /** The peer URLs of all members. */
    List<String> peerUrls() throws IOException {
        awaitReplies();
        try {
            return connection.members(false).members().stream()
                    .flatMap(member -> member.peerUrls().stream())
                    .toList();
        } catch (IOException e) {
            throw explain(e);
        }
    }

    Limits limits() throws IOException {
        awaitReplies();
        send((buffer, offset) -> new MetricsRequestEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .correlationId(++correlationId)
                .limit());
        String page = receive(MetricsReplyDecoder.TEMPLATE_ID)
                .decode(new MetricsReplyDecoder())
                .page();
        return new Limits(gauge(page, "stele_max_request_bytes"), gauge(page, "stele_max_txn_ops"));
    }

    private long gauge(String page, String name) {
        return page.lines()
                .filter(line -> line.startsWith(name + ' '))
                .map(line -> Long.parseLong(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(
                        () -> new KeySourceException("Stele at " + endpoint + " does not report its limits; upgrade"
                                + " it to this command's release, or skip their check with --allow-lower-limits"));
    }

    /** Reports the puts since the last compaction. The watch stays open, so this is the connection's last use. */
    void readHistory(RequestSizes.Pass sizes) throws IOException {
        long lastRevision = awaitReplies().revision();
        long readRevision = Math.max(1, state.compactRevision()); // the revision 1 has no events
        long firstRevision = readRevision + 1;
        send((buffer, offset) -> {
            WatchCreateRequestEncoder watch =
                    new WatchCreateRequestEncoder().wrapAndApplyHeader(buffer, offset, header);
            watch.correlationId(++correlationId).watchId(0).startRevision(firstRevision);
            watch.flags().clear();
            return watch.putKey(NOTHING, 0, 0).putRangeEnd(new byte[1], 0, 1).limit();
        });
        WatchEventsDecoder events = new WatchEventsDecoder();
        WatchEventDecoder event = new WatchEventDecoder();
        long pingNs = System.nanoTime() + PING_INTERVAL_NS;
        while (readRevision < lastRevision) {
            MessageSequence frame = receive(
                    WatchEventsDecoder.TEMPLATE_ID,
                    WatchCreatedReplyDecoder.TEMPLATE_ID,
                    WatchProgressReplyDecoder.TEMPLATE_ID,
                    WatchCanceledReplyDecoder.TEMPLATE_ID);
            if (frame.templateId() == WatchCanceledReplyDecoder.TEMPLATE_ID) {
                throw new IOException("Stele at " + endpoint + " has ended the watch of its history");
            }
            if (frame.templateId() == WatchEventsDecoder.TEMPLATE_ID) {
                readRevision = frame.decode(events).revision() - events.fragment();
                while (frame.next()) {
                    if (frame.decode(event).version() != 0) {
                        sizes.onPut(event.modRevision(), event.skipKey(), event.skipValue());
                    }
                }
            }
            if (System.nanoTime() - pingNs >= 0) { // the member closes a connection that sends nothing
                pingNs = System.nanoTime() + PING_INTERVAL_NS;
                send((buffer, offset) -> new WatchProgressRequestEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .correlationId(++correlationId)
                        .putWatchIds(NOTHING, 0, 0)
                        .limit());
            }
        }
    }

    /** Reads a reply of any number of frames. All of them begin alike, as a {@code Continuation} does. */
    private void receiveParts(int templateId, Consumer<MessageSequence> parts) throws IOException {
        boolean isPartial = true;
        while (isPartial) {
            MessageSequence frame = receive(templateId, ContinuationDecoder.TEMPLATE_ID);
            isPartial = new ContinuationDecoder()
                    .wrap(frame.buffer(), frame.bodyOffset(), frame.blockLength(), frame.version())
                    .flags()
                    .partial();
            while (frame.next()) {
                parts.accept(frame);
            }
        }
    }

    private void send(ToIntBiFunction<MutableDirectBuffer, Integer> request) throws IOException {
        try {
            connection.send(request);
        } catch (IOException e) {
            throw explain(e);
        }
    }

    private MessageSequence receive(int... templateIds) throws IOException {
        try {
            UnsafeBuffer frame = connection.receive(templateIds);
            return new MessageSequence().first(frame, 0, frame.capacity());
        } catch (IOException e) {
            throw explain(e);
        }
    }

    /** Throws if another attempt cannot help. */
    private IOException explain(IOException failure) {
        String message = "Stele at " + endpoint + ": " + AdminConnection.describe(failure);
        if (failure instanceof AdminConnection.RefusedException refused) {
            ApiError error = ErrorTexts.etcdError(refused.getMessage());
            if ((error == ApiError.USER_NAME_EMPTY && !hasUser)
                    || error == ApiError.AUTH_FAILED
                    || error == ApiError.PERMISSION_DENIED
                    || error == ApiError.USER_NOT_FOUND) {
                throw new KeySourceException(message + "; it needs a user with the role root, as of the last copy of"
                        + " etcd's users: give --user, --stele-user, or --stele-cert and --stele-key");
            }
            boolean isFinal = switch (refused.code()) {
                case INVALID_ARGUMENT, DATA_LOSS -> error == null; // FOLLOW_INVALID and FOLLOW_DIVERGED
                default -> false;
            };
            if (isFinal) {
                throw new KeySourceException(message + Mirror.BEGIN_AGAIN);
            }
        }
        return new IOException(message, failure);
    }

    @Override
    public void close() {
        CloseHelper.quietClose(connection);
    }
}
