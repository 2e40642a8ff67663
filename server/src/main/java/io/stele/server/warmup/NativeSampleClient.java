package io.stele.server.warmup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.transport.ReplySplitter;
import io.stele.transport.RequestFrame;
import io.stele.transport.codec.ClientHelloEncoder;
import io.stele.transport.codec.CompareEncoder;
import io.stele.transport.codec.CompareResult;
import io.stele.transport.codec.CompareTarget;
import io.stele.transport.codec.DeleteRangeRequestEncoder;
import io.stele.transport.codec.ErrorReplyDecoder;
import io.stele.transport.codec.GoodbyeDecoder;
import io.stele.transport.codec.LeaseGrantRequestEncoder;
import io.stele.transport.codec.MessageHeaderEncoder;
import io.stele.transport.codec.PutRequestEncoder;
import io.stele.transport.codec.RangeRequestEncoder;
import io.stele.transport.codec.SortOrder;
import io.stele.transport.codec.SortTarget;
import io.stele.transport.codec.TxnRequestEncoder;
import io.stele.transport.codec.WatchCreateRequestEncoder;
import io.stele.transport.frontend.SampleClient;
import io.stele.transport.frontend.SampleRequests;
import io.stele.transport.socket.FrameDescriptor;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteOrder;
import org.agrona.ExpandableArrayBuffer;

/** A client of the native protocol for the warm-up. It looks only at the headers of replies. */
final class NativeSampleClient implements SampleClient {
    private static final int FRAME_LENGTH_MAX = 2 * 1024 * 1024;
    private static final long WATCH_ID = 1;
    private static final byte[] NONE = {};
    private static final byte[] END = SampleRequests.END.getBytes(US_ASCII);

    private final SampleRequests requests;
    private final ExpandableArrayBuffer frames = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private DataInputStream in;
    private OutputStream out;
    private long correlationId = WATCH_ID;

    NativeSampleClient(long seed) {
        requests = new SampleRequests(seed);
    }

    @Override
    public void open(InputStream input, OutputStream output) throws IOException {
        in = new DataInputStream(input);
        out = output;
        int at = FrameDescriptor.PREFACE_LENGTH;
        frames.putBytes(0, FrameDescriptor.preface(), 0, at);
        ClientHelloEncoder hello = new ClientHelloEncoder()
                .wrapAndApplyHeader(frames, at + FrameDescriptor.LENGTH_LENGTH, header)
                .wireVersion(ClientHelloEncoder.SCHEMA_VERSION)
                .frameLengthMax(FRAME_LENGTH_MAX);
        out.write(
                frames.byteArray(),
                0,
                endFrame(
                        at,
                        hello.clientName("warm-up").putCredentials(NONE, 0, 0).limit()));
        readFrame();

        WatchCreateRequestEncoder watch = new WatchCreateRequestEncoder()
                .wrapAndApplyHeader(frames, FrameDescriptor.LENGTH_LENGTH, header)
                .correlationId(WATCH_ID)
                .watchId(WATCH_ID)
                .startRevision(0);
        watch.flags().clear();
        byte[] key = SampleRequests.WATCHED.getBytes(US_ASCII);
        watch.putKey(key, 0, key.length).putRangeEnd(END, 0, END.length);
        out.write(frames.byteArray(), 0, endFrame(0, watch.limit()));
    }

    @Override
    public int call(int count) throws IOException {
        long firstId = correlationId + 1;
        int at = 0;
        for (int i = 0; i < count; i++) {
            correlationId++;
            at = endFrame(at, nextRequest(at + FrameDescriptor.LENGTH_LENGTH));
        }
        out.write(frames.byteArray(), 0, at);

        int succeeded = 0;
        for (int open = count; open > 0; ) {
            readFrame();
            if (ReplySplitter.correlationId(reply, 0) >= firstId && !ReplySplitter.isPartial(reply, 0)) {
                open--;
                succeeded += RequestFrame.templateId(reply, 0) == ErrorReplyDecoder.TEMPLATE_ID ? 0 : 1;
            }
        }
        return succeeded;
    }

    private void readFrame() throws IOException {
        int length = Integer.reverseBytes(in.readInt());
        reply.checkLimit(length);
        in.readFully(reply.byteArray(), 0, length);
        if (RequestFrame.templateId(reply, 0) == GoodbyeDecoder.TEMPLATE_ID) {
            throw new IOException("the server closed a native connection");
        }
    }

    private int endFrame(int at, int limit) {
        frames.putInt(at, limit - at - FrameDescriptor.LENGTH_LENGTH, ByteOrder.LITTLE_ENDIAN);
        return limit;
    }

    // Each of these encodes at an offset, and returns the offset of its end.

    private int nextRequest(int at) {
        byte[] key = requests.nextKey();
        return switch (requests.nextKind()) {
            case PUT -> put(at, key);
            case GET -> range(at, key, NONE, 0);
            case LIST -> range(at, key, END, SampleRequests.LIST_LIMIT);
            case TXN -> range(put(txn(at, key), key), key, NONE, 0);
            case DELETE -> delete(at, key);
            case LEASE_GRANT ->
                new LeaseGrantRequestEncoder()
                        .wrapAndApplyHeader(frames, at, header)
                        .correlationId(correlationId)
                        .sessionId(0)
                        .sequence(0)
                        .leaseId(0)
                        .ttl(SampleRequests.LEASE_TTL)
                        .limit();
        };
    }

    private int put(int at, byte[] key) {
        PutRequestEncoder put = new PutRequestEncoder().wrapAndApplyHeader(frames, at, header);
        put.correlationId(correlationId)
                .sessionId(0)
                .sequence(0)
                .lease(0)
                .flags()
                .clear();
        byte[] value = requests.nextValue();
        return put.putKey(key, 0, key.length).putValue(value, 0, value.length).limit();
    }

    private int range(int at, byte[] key, byte[] end, int limit) {
        RangeRequestEncoder range = new RangeRequestEncoder().wrapAndApplyHeader(frames, at, header);
        range.correlationId(correlationId)
                .revision(0)
                .pairLimit(limit)
                .minModRevision(0)
                .maxModRevision(0)
                .minCreateRevision(0)
                .maxCreateRevision(0)
                .sortOrder(SortOrder.NONE)
                .sortTarget(SortTarget.KEY)
                .flags()
                .clear();
        return range.putKey(key, 0, key.length).putRangeEnd(end, 0, end.length).limit();
    }

    private int delete(int at, byte[] key) {
        DeleteRangeRequestEncoder delete = new DeleteRangeRequestEncoder().wrapAndApplyHeader(frames, at, header);
        delete.correlationId(correlationId).sessionId(0).sequence(0).flags().clear();
        return delete.putKey(key, 0, key.length).putRangeEnd(NONE, 0, 0).limit();
    }

    /** The head and the comparison; one operation for each branch follows. */
    private int txn(int at, byte[] key) {
        TxnRequestEncoder txn = new TxnRequestEncoder().wrapAndApplyHeader(frames, at, header);
        txn.correlationId(correlationId)
                .sessionId(0)
                .sequence(0)
                .compareCount(1)
                .successCount(1)
                .failureCount(1)
                .flags()
                .clear();
        CompareEncoder compare = new CompareEncoder().wrapAndApplyHeader(frames, txn.limit(), header);
        compare.number(0).result(CompareResult.EQUAL).target(CompareTarget.MOD);
        return compare.putKey(key, 0, key.length)
                .putRangeEnd(NONE, 0, 0)
                .putValue(NONE, 0, 0)
                .limit();
    }
}
