package io.stele.gateway;

import static io.stele.gateway.Rpc.attach;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.grpc.Status;
import io.stele.gateway.SecuredNode.Role;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.protocol.ApiError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Limits per user and the usage report, on a running member. */
class UserLimitsServiceTest {
    private static final String TOO_MANY = ApiError.TOO_MANY_REQUESTS.text();

    @TempDir
    Path directory;

    private Path limit(String text) throws IOException {
        return Files.move(
                Files.writeString(directory.resolve("next"), text),
                directory.resolve("limits.yaml"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private static void await(BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadlineNs);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    @Test
    void shouldEnforceReloadAndReport() throws Exception {
        Path file = limit("users: {reader: {read-bytes-per-second: 1}, writer: {watches: 1}}");
        try (SecuredNode secured = new SecuredNode(directory, "--user-limits-file=" + file)) {
            String reader = secured.token(Role.READER);
            String writer = secured.token(Role.WRITER);
            V3Calls calls = secured.calls;
            assertEquals(Status.OK, calls.grpc(writer, "Put", "key:'k/a' value:'" + "v".repeat(1000) + "'"));
            assertEquals(Status.OK, calls.grpc(reader, "Range", "key:'k/a'"));
            assertEquals(TOO_MANY, calls.grpc(reader, "Range", "key:'k/a'").getDescription());
            assertEquals(Status.OK, calls.grpc(writer, "Range", "key:'k/a'"));

            var stream = WatchGrpc.newBlockingV2Stub(secured.node.channel())
                    .withInterceptors(attach("token", writer))
                    .watch();
            List<String> reasons = new ArrayList<>();
            for (String request : List.of(
                    "create_request{key:'k/a'}",
                    "create_request{key:'k/b'}",
                    "cancel_request{watch_id:0}",
                    "create_request{key:'k/b'}")) {
                stream.write((WatchRequest) V3Calls.request("Watch", request));
                reasons.add(stream.read().getCancelReason());
            }
            assertEquals(List.of("", TOO_MANY, "", ""), reasons);

            limit("users: {writer: {requests-per-second: 1}}");
            await(() -> calls.grpc(reader, "Range", "key:'k/a'").isOk());
            await(() -> TOO_MANY.equals(calls.grpc(writer, "Put", "key:'k/a'").getDescription()));
            assertEquals(Status.OK, calls.grpc(writer, "LeaseKeepAlive", "ID:1"));

            limit("users: {reader: {requests-per-second: 1}}"); // the reader has a permit by now
            await(() -> TOO_MANY.equals(calls.grpc(reader, "Range", "key:'k/a'").getDescription()));

            String page = secured.http(secured.node.port(), "GET", "/ui/data", secured.token(Role.ROOT))
                    .body();
            String top =
                    JsonParser.parseString(page).getAsJsonObject().get("top").toString();
            for (String name : List.of("\\\"writer\\\"", "127.0.0.1", "\\\"k/\\\"")) {
                assertTrue(top.contains(name), top);
            }
        }
    }
}
