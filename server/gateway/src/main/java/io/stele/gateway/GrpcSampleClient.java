package io.stele.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.transport.frontend.SampleClient;
import io.stele.transport.frontend.SampleRequests;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A gRPC client for the warm-up, which sends what etcd's Go client sends: compressed headers, deadlines, pings and
 * window updates. It skips the contents of replies, so that the JVM compiles the server's code rather than a client's.
 */
final class GrpcSampleClient implements SampleClient {
    private static final int WATCH_STREAM = 1;
    private static final int WINDOW_BYTES = 1 << 30;
    private static final int SETTING_LENGTH = 6;
    private static final int HPACK_TABLE_HINT = 16;
    private static final int FRAME_LENGTH_MAX = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

    private final SampleRequests requests;
    private final Http2HeadersEncoder hpack =
            new DefaultHttp2HeadersEncoder(Http2HeadersEncoder.NEVER_SENSITIVE, false, HPACK_TABLE_HINT, 0);
    private final ByteBuf frames = Unpooled.buffer();
    private final byte[] received = new byte[FRAME_LENGTH_MAX];
    private DataInputStream in;
    private OutputStream out;
    private int streamId = WATCH_STREAM;
    private int consumedBytes;

    GrpcSampleClient(long seed) {
        requests = new SampleRequests(seed);
    }

    @Override
    public void open(InputStream input, OutputStream output) throws IOException {
        in = new DataInputStream(input);
        out = output;
        frames.writeBytes(Http2CodecUtil.connectionPrefaceBuf());
        frame(SETTING_LENGTH, Http2FrameTypes.SETTINGS, 0, 0)
                .writeChar(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE)
                .writeInt(WINDOW_BYTES);
        frame(Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, 0).writeInt(WINDOW_BYTES);
        WatchRequest.Builder watch = WatchRequest.newBuilder();
        watch.getCreateRequestBuilder()
                .setKey(ByteString.copyFromUtf8(SampleRequests.WATCHED))
                .setRangeEnd(ByteString.copyFromUtf8(SampleRequests.END));
        start("/etcdserverpb.Watch/Watch", watch.build());
        flush();
    }

    @Override
    public int call(int count) throws IOException {
        if (consumedBytes > 0) {
            frame(Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, 0).writeInt(consumedBytes);
            frame(Long.BYTES, Http2FrameTypes.PING, 0, 0).writeLong(0);
            consumedBytes = 0;
        }
        for (int i = 0; i < count; i++) {
            startNext();
        }
        flush();
        return awaitReplies(count);
    }

    private void startNext() throws IOException {
        ByteString key = ByteString.copyFrom(requests.nextKey());
        RangeRequest.Builder range = RangeRequest.newBuilder().setKey(key);
        switch (requests.nextKind()) {
            case PUT -> start("/etcdserverpb.KV/Put", put(key));
            case GET -> start("/etcdserverpb.KV/Range", range.build());
            case LIST -> {
                range.setRangeEnd(ByteString.copyFromUtf8(SampleRequests.END)).setLimit(SampleRequests.LIST_LIMIT);
                start("/etcdserverpb.KV/Range", range.build());
            }
            case TXN -> {
                TxnRequest.Builder txn = TxnRequest.newBuilder();
                txn.addCompareBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(0);
                txn.addSuccessBuilder().setRequestPut(put(key));
                txn.addFailureBuilder().setRequestRange(range);
                start("/etcdserverpb.KV/Txn", txn.build());
            }
            case DELETE ->
                start(
                        "/etcdserverpb.KV/DeleteRange",
                        DeleteRangeRequest.newBuilder().setKey(key).build());
            case LEASE_GRANT ->
                start(
                        "/etcdserverpb.Lease/LeaseGrant",
                        LeaseGrantRequest.newBuilder()
                                .setTTL(SampleRequests.LEASE_TTL)
                                .build());
        }
    }

    private PutRequest put(ByteString key) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFrom(requests.nextValue()))
                .build();
    }

    private void start(String path, MessageLite request) throws IOException {
        boolean isUnary = streamId != WATCH_STREAM;
        Http2Headers headers = new DefaultHttp2Headers(false)
                .method("POST")
                .scheme("http")
                .path(path)
                .authority("localhost")
                .add("content-type", "application/grpc")
                .add("te", "trailers");
        if (isUnary && streamId % 3 == 0) {
            headers.add("grpc-timeout", (9_000_000 + streamId) + "u");
        }
        int frameAt = frames.writerIndex();
        frame(0, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, streamId);
        try {
            hpack.encodeHeaders(streamId, headers, frames);
        } catch (Http2Exception e) {
            throw new IOException("cannot encode the headers of " + path, e);
        }
        frames.setMedium(frameAt, frames.writerIndex() - frameAt - Http2CodecUtil.FRAME_HEADER_LENGTH);

        byte[] message = request.toByteArray();
        frame(1 + Integer.BYTES + message.length, Http2FrameTypes.DATA, isUnary ? Http2Flags.END_STREAM : 0, streamId)
                .writeBoolean(false) // not compressed
                .writeInt(message.length)
                .writeBytes(message);
        streamId += 2;
    }

    /** A call that fails has no message before its trailers. */
    private int awaitReplies(int count) throws IOException {
        int firstStream = streamId - 2 * count;
        boolean[] hasMessage = new boolean[count];
        int succeeded = 0;
        for (int open = count; open > 0; ) {
            int lengthAndType = in.readInt();
            int length = lengthAndType >>> Byte.SIZE;
            byte type = (byte) lengthAndType;
            int flags = in.readUnsignedByte();
            int stream = in.readInt();
            in.readFully(received, 0, length);
            if (type == Http2FrameTypes.GO_AWAY || type == Http2FrameTypes.RST_STREAM) {
                throw new IOException("the server ended a gRPC stream or connection");
            } else if (type == Http2FrameTypes.SETTINGS && (flags & Http2Flags.ACK) == 0) {
                frame(0, Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0);
            } else if (type == Http2FrameTypes.DATA && stream >= firstStream) {
                consumedBytes += length;
                hasMessage[(stream - firstStream) / 2] = true;
            } else if (type == Http2FrameTypes.HEADERS
                    && (flags & Http2Flags.END_STREAM) != 0
                    && stream >= firstStream) {
                open--;
                succeeded += hasMessage[(stream - firstStream) / 2] ? 1 : 0;
            }
        }
        return succeeded;
    }

    private ByteBuf frame(int length, byte type, int flags, int stream) {
        return frames.writeMedium(length).writeByte(type).writeByte(flags).writeInt(stream);
    }

    private void flush() throws IOException {
        frames.readBytes(out, frames.readableBytes()).clear();
    }
}
