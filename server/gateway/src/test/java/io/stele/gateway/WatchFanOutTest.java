package io.stele.gateway;

import static io.stele.gateway.Rpc.bytes;
import static io.stele.gateway.Rpc.delete;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.putOp;
import static io.stele.gateway.Rpc.watch;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.mvccpb.Event;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Watchers of both protocols get the same shared events, beside others that read nothing. */
@Tag("slow")
@Timeout(120)
class WatchFanOutTest {
    private static final int KEYS = 3000;
    private static final int WATCHES_PER_STREAM = 3;

    @Test
    void shouldDeliverLongValuesAndALongDeletion(@TempDir Path directory) throws Exception {
        try (TestNode node = new TestNode(directory, "--max-txn-ops", Integer.toString(KEYS))) {
            KVGrpc.KVBlockingStub kv = node.kv();
            TxnRequest.Builder fill = TxnRequest.newBuilder();
            for (int i = 0; i < KEYS; i++) {
                fill.addSuccess(putOp(put("k/" + i, "k/" + i)));
            }
            WatchRequest watch = Rpc.create(watch("k/")
                    .setRangeEnd(bytes("k0"))
                    .setPrevKv(true)
                    .setStartRevision(kv.txn(fill.build()).getHeader().getRevision() + 1));
            List<BlockingQueue<WatchResponse>> readers = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                readers.add(open(node, watch, Integer.MAX_VALUE));
                open(node, watch, 1);
            }
            byte[] value = new byte[500_000];
            new Random(1).nextBytes(value);
            PutRequest put = put("k/", value);
            var unused = List.of(
                    kv.put(put), kv.put(put), kv.deleteRange(delete("k/", "k0").build()));

            List<Event> expected = readJson(node, watch);
            assertEquals(put.getValue(), expected.get(1).getKv().getValue());
            assertEquals(put.getValue(), expected.get(1).getPrevKv().getValue());
            for (Event deletion : expected.subList(3, KEYS + 3)) {
                assertEquals(deletion.getKv().getKey(), deletion.getPrevKv().getValue());
            }
            for (BlockingQueue<WatchResponse> reader : readers) {
                List<List<Event>> byWatch = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
                while (byWatch.stream().anyMatch(events -> events.size() < expected.size())) {
                    WatchResponse response = reader.take();
                    byWatch.get((int) response.getWatchId()).addAll(response.getEventsList());
                }
                byWatch.forEach(events -> assertTrue(expected.equals(events)));
            }
        }
    }

    private static BlockingQueue<WatchResponse> open(TestNode node, WatchRequest watch, int responsesMax) {
        BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
        ClientCall<WatchRequest, WatchResponse> call =
                node.channel(65_535).newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(WatchResponse response) {
                        responses.add(response);
                    }
                },
                new Metadata());
        call.request(responsesMax);
        for (int i = 0; i < WATCHES_PER_STREAM; i++) {
            call.sendMessage(watch);
        }
        return responses;
    }

    /** Parses each HTTP chunk on its own, as some clients do. */
    private static List<Event> readJson(TestNode node, WatchRequest watch) throws IOException {
        try (Socket socket = node.connect()) {
            String body = JsonFormat.printer().print(watch);
            String head = "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length() + "\r\n\r\n";
            socket.getOutputStream().write((head + body).getBytes(UTF_8));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            while (!line(in).isEmpty()) {
                // the headers
            }
            List<Event> events = new ArrayList<>();
            while (events.size() < KEYS + 3) {
                String chunk = new String(in.readNBytes(Integer.parseInt(line(in), 16)), UTF_8);
                assertEquals("", line(in));
                WatchResponse.Builder response = WatchResponse.newBuilder();
                JsonFormat.parser().merge(chunk.substring("{\"result\":".length(), chunk.length() - 2), response);
                events.addAll(response.getEventsList());
            }
            return events;
        }
    }

    private static String line(DataInputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (byte c = in.readByte(); c != '\n'; c = in.readByte()) {
            line.append((char) c);
        }
        return line.toString().strip();
    }
}
