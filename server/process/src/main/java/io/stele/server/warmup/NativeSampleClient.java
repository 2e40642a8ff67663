package io.stele.server.warmup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestEncoder;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.ClientHelloEncoder;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.GoodbyeDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.OpenSessionReplyDecoder;
import io.stele.protocol.codec.ProbeRequestEncoder;
import io.stele.protocol.codec.WatchCreateRequestEncoder;
import io.stele.transport.frontend.SampleClient;
import io.stele.transport.frontend.SampleRequests;
import io.stele.transport.frontend.SampleRequests.Kind;
import io.stele.transport.socket.FrameDescriptor;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteOrder;
import org.agrona.ExpandableArrayBuffer;

/**
 * A client of the native protocol for the warm-up. Like the Java client, it writes within a session and sends probes:
 * the JVM would discard code that was compiled without those branches when the first such client arrives.
 */
final class NativeSampleClient extends RequestEncoder<NativeSampleClient> implements SampleClient {
    private static final int FRAME_LENGTH_MAX = 2 * 1024 * 1024;
    private static final long WATCH_ID = 1;
    private static final byte[] END = SampleRequests.END.getBytes(US_ASCII);

    private final SampleRequests requests;
    private final ExpandableArrayBuffer frames = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
    private DataInputStream in;
    private OutputStream out;
    private long correlationId = WATCH_ID;
    private long sessionId;
    private long sequence;

    NativeSampleClient(long seed) {
        super(new ExpandableArrayBuffer());
        requests = new SampleRequests(seed);
    }

    @Override
    protected NativeSampleClient request() {
        return this;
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
                        hello.clientName("warm-up")
                                .putCredentials(NO_BYTES, 0, 0)
                                .limit()));
        readFrame();
        beginSession();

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

    private void beginSession() throws IOException {
        openSession(0);
        out.write(frames.byteArray(), 0, addFrame(0));
        readFrame();
        if (RequestFrame.templateId(reply, 0) != OpenSessionReplyDecoder.TEMPLATE_ID) {
            throw new IOException("the server refused to open a session");
        }
        sessionId = new OpenSessionReplyDecoder()
                .wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder())
                .sessionId();
    }

    @Override
    public int call(int count) throws IOException {
        long firstId = correlationId + 1;
        limit = new ProbeRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .correlationId(0)
                .limit();
        int at = addFrame(0);
        for (int i = 0; i < count; i++) {
            correlationId++;
            encodeNext();
            at = addFrame(at);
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

    /** Copies the encoded request into a frame, and returns that frame's end. */
    private int addFrame(int at) {
        frames.putBytes(at + FrameDescriptor.LENGTH_LENGTH, buffer, 0, limit);
        return endFrame(at, at + FrameDescriptor.LENGTH_LENGTH + limit);
    }

    private int endFrame(int at, int limit) {
        frames.putInt(at, limit - at - FrameDescriptor.LENGTH_LENGTH, ByteOrder.LITTLE_ENDIAN);
        return limit;
    }

    private void encodeNext() {
        byte[] key = requests.nextKey();
        limit = 0;
        Kind kind = requests.nextKind();
        switch (kind) {
            case PUT -> put(key);
            case GET -> range(key, NO_BYTES, 0);
            case LIST -> range(key, END, SampleRequests.LIST_LIMIT);
            case TXN -> {
                appendTxn(1, 1, 1);
                appendCompare(CompareTarget.MOD, CompareResult.EQUAL, 0);
                append(key, NO_BYTES);
                append(NO_BYTES, 0, 0);
                put(key);
                range(key, NO_BYTES, 0);
            }
            case DELETE -> {
                appendDelete(false);
                append(key, NO_BYTES);
            }
            case LEASE_GRANT -> leaseGrant(0, SampleRequests.LEASE_TTL);
        }
        setCorrelationId(0, correlationId);
        if (kind != Kind.GET && kind != Kind.LIST) {
            setSequence(sessionId, ++sequence);
        }
    }

    private void put(byte[] key) {
        appendPut(0, false, false, false);
        append(key, requests.nextValue());
    }

    private void range(byte[] key, byte[] end, int pairLimit) {
        appendRange(0, pairLimit, false, false, false);
        append(key, end);
    }
}
