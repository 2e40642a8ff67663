package io.stele.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.stele.gateway.SecuredNode.Role;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.node.AuthChangeRequest;
import io.stele.gateway.node.IndexMessages;
import io.stele.gateway.node.RequestWriter;
import io.stele.gateway.stelepb.IndexCreateRequest;
import io.stele.gateway.stelepb.IndexDropRequest;
import io.stele.gateway.stelepb.SelectRequest;
import io.stele.gateway.stelepb.SelectWatchRequest;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageTable;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.Access;
import io.stele.protocol.codec.AlarmAction;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthQuestion;
import io.stele.protocol.codec.CloseSessionRequestEncoder;
import io.stele.protocol.codec.DowngradeAction;
import io.stele.protocol.codec.FollowAction;
import io.stele.protocol.codec.FollowRequestEncoder;
import io.stele.protocol.codec.LineageRequestEncoder;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.OpenSessionRequestEncoder;
import io.stele.protocol.codec.PingRequestEncoder;
import io.stele.protocol.codec.ProbeRequestEncoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Request type × protocol × role. A method of the API or a request of the schema without a case fails the test. */
final class PermissionMatrixTest {
    private static final long REVOKED_LEASE = 2;

    @AutoClose
    private static SecuredNode secured;

    private final List<String> mismatches = new ArrayList<>();

    private record V3Case(String method, String route, Role least, Status.Code allowed, String text) {
        Message request() {
            return V3Calls.request(method, text);
        }
    }

    private record NativeCase(Role least, Status.Code allowed, ByteString frame) {
        String type() {
            return MessageTable.name(RequestFrame.templateId(new UnsafeBuffer(frame.toByteArray()), 0));
        }
    }

    private interface Attempt {
        Status with(String token) throws Exception;
    }

    @BeforeAll
    static void start(@TempDir Path directory) {
        secured = new SecuredNode(directory);
        secured.asRoot("LeaseGrant", "ID:1 TTL:900");
        secured.asRoot("Campaign", "name:'k/e' lease:1");
        grantLeaseToRevoke();
        secured.asRoot("IndexCreate", "name:'k' prefix:'k/' format:'json'");
    }

    @Test
    void shouldHaveACaseForEveryRequestType() throws IOException {
        assertEquals(
                V3Calls.METHODS.keySet(), v3Cases().stream().map(V3Case::method).collect(Collectors.toSet()));
        Set<String> missing = IntStream.rangeClosed(0, MessageTable.TEMPLATE_ID_MAX)
                .filter(id -> MessageTable.kind(id).isClientRequest())
                .mapToObj(MessageTable::name)
                .collect(Collectors.toCollection(TreeSet::new));
        nativeCases().forEach(one -> missing.remove(one.type()));
        // The first has no reply, and the second is valid only inside a transaction.
        assertEquals(Set.of("CancelRequest", "NoOperation"), missing);
    }

    @Test
    @Tag("slow")
    void shouldEnforcePermissionsOverGrpcJsonAndWebSocket() throws Exception {
        V3Calls calls = secured.calls;
        for (V3Case one : v3Cases()) {
            check("gRPC", one.method, one.least, one.allowed, token -> calls.grpc(token, one.method, one.text));
            if (!one.route.equals("-")) {
                check("JSON", one.method, one.least, one.allowed, token -> calls.json(token, one.route, one.request()));
                check(
                        "WebSocket",
                        one.method,
                        one.least,
                        one.allowed,
                        token -> calls.webSocket(token, one.route, one.request()));
            }
        }
        assertEquals(List.of(), mismatches);
    }

    @Test
    void shouldEnforcePermissionsOverTheNativeProtocol() throws Exception {
        for (NativeCase one : nativeCases()) {
            check("native", one.type(), one.least, one.allowed, token -> {
                String used = one.type().equals("LogoutRequest") ? anotherLike(token) : token;
                try (NativeCalls connection = new NativeCalls(secured.node.port(), used)) {
                    return connection.call(one.frame.toByteArray());
                }
            });
        }
        assertEquals(List.of(), mismatches);
    }

    /** A new token of the same user, so that a logout leaves the shared one valid. */
    private static String anotherLike(String token) {
        for (Role role : Role.values()) {
            if (role != Role.ANONYMOUS && secured.token(role).equals(token)) {
                return secured.login(role.user());
            }
        }
        return token;
    }

    @Test
    @Tag("slow")
    void shouldEnforcePermissionsOverV2AndOnPages() throws Exception {
        checkHttp(Role.WRITER, "PUT", "/v2/keys/a?value=1", "/v2/keys/t?value=1&ttl=900", "/v2/keys/{user}?dir=true");
        checkHttp(Role.WRITER, "POST", "/v2/keys/queue?value=1");
        checkHttp(Role.WRITER, "DELETE", "/v2/keys/{user}?dir=true");
        checkHttp(Role.READER, "GET", "/v2/keys/a", "/v2/keys/?recursive=true", "/v2/keys/a?wait=true&waitIndex=1");
        checkHttp(Role.NO_ROLE, "GET", "/v2/members", "/v2/members/leader", "/v2/machines");
        checkHttp(Role.NO_ROLE, "GET", "/v2/stats/self", "/v2/stats/leader", "/v2/stats/store");
        checkHttp(Role.ANONYMOUS, "GET", "/health", "/livez", "/readyz", "/metrics", "/version", "/", "/ui");
        checkHttp(Role.ROOT, "GET", "/ui/data");
        assertEquals(List.of(), mismatches);
    }

    private void checkHttp(Role least, String method, String... paths) throws Exception {
        for (String path : paths) {
            for (Role role : Role.values()) {
                String login = role == Role.ANONYMOUS ? "" : SecuredNode.basic(role.user(), SecuredNode.PASSWORD);
                // A role that may not write aims at the writer's key, which exists.
                String owned = path.replace("{user}", role == Role.ROOT ? "root" : "writer");
                var response = secured.http(secured.node.port(), method, owned, login);
                Set<Integer> expected = role.compareTo(least) >= 0 ? Set.of(200, 201) : Set.of(401, 403);
                if (!expected.contains(response.statusCode())) {
                    mismatches.add(response + " as " + role + ": " + response.body());
                }
            }
        }
    }

    private void check(String protocol, String type, Role least, Status.Code allowed, Attempt attempt)
            throws Exception {
        for (Role role : Role.values()) {
            Status found = attempt.with(secured.token(role));
            ApiError denial = role == Role.ANONYMOUS ? ApiError.USER_NAME_EMPTY : ApiError.PERMISSION_DENIED;
            boolean isRight = role.compareTo(least) >= 0
                    ? found.getCode() == allowed
                    : found.getCode().value() == denial.code().value()
                            && denial.text().equals(found.getDescription());
            if (!isRight) {
                mismatches.add(protocol + " " + type + " as " + role + ": " + found);
            }
            if (found.isOk() && type.equals("AuthDisable")) {
                secured.enable();
            } else if (found.isOk() && type.startsWith("LeaseRevoke")) {
                grantLeaseToRevoke();
            }
        }
    }

    private static void grantLeaseToRevoke() {
        secured.asRoot("LeaseGrant", "TTL:900 ID:" + REVOKED_LEASE);
        secured.asRoot("Put", "key:'k/leased' lease:" + REVOKED_LEASE);
    }

    private static List<V3Case> v3Cases() throws IOException {
        try (InputStream in = PermissionMatrixTest.class.getResourceAsStream("/v3-permissions.txt")) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> (line + ' ').split(" +", 5))
                    .map(row -> new V3Case(row[0], row[1], Role.valueOf(row[2]), Status.Code.valueOf(row[3]), row[4]))
                    .toList();
        }
    }

    private static List<NativeCase> nativeCases() {
        return Stream.concat(fixedCases().stream(), encodedCases().stream()).toList();
    }

    /** The requests that the gateway cannot encode. */
    private static List<NativeCase> fixedCases() {
        return List.of(
                fixed(Role.ANONYMOUS, Status.Code.OK, PingRequestEncoder.TEMPLATE_ID, PingRequestEncoder.BLOCK_LENGTH),
                fixed(
                        Role.ANONYMOUS,
                        Status.Code.OK,
                        ProbeRequestEncoder.TEMPLATE_ID,
                        ProbeRequestEncoder.BLOCK_LENGTH),
                fixed(
                        Role.ANONYMOUS,
                        Status.Code.UNIMPLEMENTED,
                        LineageRequestEncoder.TEMPLATE_ID,
                        LineageRequestEncoder.BLOCK_LENGTH),
                fixed(
                        Role.NO_ROLE,
                        Status.Code.OK,
                        OpenSessionRequestEncoder.TEMPLATE_ID,
                        OpenSessionRequestEncoder.BLOCK_LENGTH),
                fixed(
                        Role.NO_ROLE,
                        Status.Code.ABORTED,
                        CloseSessionRequestEncoder.TEMPLATE_ID,
                        CloseSessionRequestEncoder.BLOCK_LENGTH));
    }

    private static List<NativeCase> encodedCases() {
        RequestWriter out = new RequestWriter();
        WatchRequest watch = (WatchRequest) V3Calls.request("Watch", "create_request{key:'k/a'}");
        return List.of(
                ok(Role.READER, out.range((RangeRequest) V3Calls.request("Range", "key:'k/a'"))),
                ok(Role.WRITER, out.putHead((PutRequest) V3Calls.request("Put", "key:'k/a'"))),
                ok(Role.WRITER, out.deleteRange((DeleteRangeRequest) V3Calls.request("DeleteRange", "key:'k/b'"))),
                ok(Role.WRITER, out.txn((TxnRequest) V3Calls.request("Txn", "failure{request_put{key:'k/a'}}"))),
                of(Role.ROOT, Status.Code.OUT_OF_RANGE, out.compact((CompactionRequest)
                        V3Calls.request("Compact", "revision:99999"))),
                ok(Role.READER, out.watchCreate(watch.getCreateRequest(), false)),
                ok(Role.ANONYMOUS, out.watchCancel(1)),
                ok(Role.READER, IndexMessages.select(out, (SelectRequest) V3Calls.request("Select", "key:'k/a'"))),
                ok(
                        Role.READER,
                        IndexMessages.watch(
                                out, (SelectWatchRequest) V3Calls.request("SelectWatch", "key:'k/a'"), false)),
                ok(Role.ROOT, IndexMessages.list(out)),
                of(
                        Role.ROOT,
                        Status.Code.INVALID_ARGUMENT,
                        IndexMessages.create(out, IndexCreateRequest.getDefaultInstance())),
                of(Role.ROOT, Status.Code.NOT_FOUND, IndexMessages.drop(out, IndexDropRequest.getDefaultInstance())),
                ok(Role.ANONYMOUS, out.watchProgress()),
                ok(Role.NO_ROLE, out.leaseGrant(0, 900)),
                ok(Role.WRITER, out.leaseRevoke(REVOKED_LEASE)),
                ok(Role.WRITER, out.leaseKeepAlive(1)),
                ok(Role.READER, out.leaseTimeToLive(1, true)),
                ok(Role.READER, out.leases()),
                ok(Role.NO_ROLE, out.memberList(true)),
                of(Role.ROOT, Status.Code.NOT_FOUND, out.memberChange(MemberOperation.REMOVE, 9, List.of())),
                of(Role.ROOT, Status.Code.FAILED_PRECONDITION, out.moveLeader(9)),
                ok(Role.NO_ROLE, out.alarm(AlarmAction.LIST, 0, 0)),
                ok(Role.ROOT, out.alarm(AlarmAction.DISARM, 0, 1)),
                ok(Role.NO_ROLE, out.status()),
                ok(Role.ANONYMOUS, out.metrics()),
                ok(Role.ROOT, out.diagnostics()),
                ok(Role.NO_ROLE, out.logout()),
                follow(out),
                ok(Role.ROOT, out.snapshot()),
                ok(Role.ROOT, out.defragment()),
                ok(Role.ROOT, out.hashKv(0)),
                ok(Role.ROOT, out.downgrade(DowngradeAction.CANCEL, "")),
                ok(Role.ROOT, out.auth(AuthChangeRequest.of(AuthChange.USER_GRANT, "reader", "reader"))),
                ok(Role.ROOT, out.auth(AuthQuestion.USERS, "")),
                ok(Role.ANONYMOUS, out.auth(AuthQuestion.STATUS, "")),
                ok(Role.ANONYMOUS, out.authenticate("reader", SecuredNode.PASSWORD)),
                ok(Role.NO_ROLE, out.accessCheck(Access.USER)),
                ok(Role.ROOT, out.accessCheck(Access.ROOT)));
    }

    private static NativeCase ok(Role least, RequestWriter request) {
        return of(least, Status.Code.OK, request);
    }

    private static NativeCase of(Role least, Status.Code allowed, RequestWriter request) {
        return new NativeCase(
                least, allowed, ByteString.copyFrom(request.buffer().byteArray(), 0, request.length()));
    }

    private static NativeCase follow(RequestWriter out) {
        int length = new FollowRequestEncoder()
                .wrapAndApplyHeader(out.buffer(), 0, new MessageHeaderEncoder())
                .correlationId(0)
                .sessionId(0)
                .sequence(0)
                .action(FollowAction.REPORT)
                .putRecords(new byte[0], 0, 0)
                .limit();
        return new NativeCase(
                Role.ROOT, Status.Code.OK, ByteString.copyFrom(out.buffer().byteArray(), 0, length));
    }

    /** A message without variable parts, with every field zero. */
    private static NativeCase fixed(Role least, Status.Code allowed, int templateId, int blockLength) {
        byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + blockLength];
        new MessageHeaderEncoder()
                .wrap(new UnsafeBuffer(frame), 0)
                .blockLength(blockLength)
                .templateId(templateId)
                .schemaId(MessageHeaderEncoder.SCHEMA_ID)
                .version(MessageHeaderEncoder.SCHEMA_VERSION);
        return new NativeCase(least, allowed, ByteString.copyFrom(frame));
    }
}
