package io.stele.client.etcd;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.stele.gateway.authpb.Permission;
import io.stele.gateway.authpb.UserAddOptions;
import io.stele.gateway.etcdserverpb.AuthDisableRequest;
import io.stele.gateway.etcdserverpb.AuthDisableResponse;
import io.stele.gateway.etcdserverpb.AuthEnableRequest;
import io.stele.gateway.etcdserverpb.AuthEnableResponse;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthRoleAddRequest;
import io.stele.gateway.etcdserverpb.AuthRoleAddResponse;
import io.stele.gateway.etcdserverpb.AuthRoleDeleteRequest;
import io.stele.gateway.etcdserverpb.AuthRoleDeleteResponse;
import io.stele.gateway.etcdserverpb.AuthRoleGetRequest;
import io.stele.gateway.etcdserverpb.AuthRoleGetResponse;
import io.stele.gateway.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.stele.gateway.etcdserverpb.AuthRoleGrantPermissionResponse;
import io.stele.gateway.etcdserverpb.AuthRoleListRequest;
import io.stele.gateway.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.stele.gateway.etcdserverpb.AuthRoleRevokePermissionResponse;
import io.stele.gateway.etcdserverpb.AuthStatusRequest;
import io.stele.gateway.etcdserverpb.AuthUserAddRequest;
import io.stele.gateway.etcdserverpb.AuthUserAddResponse;
import io.stele.gateway.etcdserverpb.AuthUserChangePasswordRequest;
import io.stele.gateway.etcdserverpb.AuthUserChangePasswordResponse;
import io.stele.gateway.etcdserverpb.AuthUserDeleteRequest;
import io.stele.gateway.etcdserverpb.AuthUserDeleteResponse;
import io.stele.gateway.etcdserverpb.AuthUserGetRequest;
import io.stele.gateway.etcdserverpb.AuthUserGrantRoleRequest;
import io.stele.gateway.etcdserverpb.AuthUserGrantRoleResponse;
import io.stele.gateway.etcdserverpb.AuthUserListRequest;
import io.stele.gateway.etcdserverpb.AuthUserRevokeRoleRequest;
import io.stele.gateway.etcdserverpb.AuthUserRevokeRoleResponse;
import io.stele.gateway.etcdserverpb.AuthenticateRequest;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.AuthNameEncoder;
import io.stele.protocol.codec.AuthPermissionEncoder;
import io.stele.protocol.codec.AuthReadRequestDecoder;
import io.stele.protocol.codec.AuthReplyEncoder;
import io.stele.protocol.codec.AuthenticateReplyEncoder;
import io.stele.protocol.codec.AuthenticateRequestDecoder;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.PermissionType;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/** etcd's Auth service. */
final class AuthCalls {
    private AuthCalls() {}

    /** Without the old token, because some releases reject even a login that carries an expired one. */
    static void authenticate(Exchange exchange, MessageSequence frame) {
        AuthenticateRequestDecoder login = frame.decode(new AuthenticateRequestDecoder());
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName(login.name())
                .setPassword(login.password())
                .build();
        exchange.call(
                exchange.caller.withoutToken().withLeader(true),
                AuthGrpc.getAuthenticateMethod(),
                request,
                response -> {
                    exchange.reply(new AuthenticateReplyEncoder(), response.getHeader());
                    exchange.link.replies.text(response.getToken());
                    exchange.finish();
                },
                exchange::fail);
    }

    static void change(Exchange exchange, MessageSequence frame) {
        AuthChangeRequestDecoder change = frame.decode(new AuthChangeRequestDecoder());
        boolean setsPassword = change.change() == AuthChange.USER_PASSWORD
                || (change.change() == AuthChange.USER_ADD && !change.flags().noPassword());
        Runnable send = () -> send(exchange, change);
        exchange.inOrder(new Footprint().auth(), setsPassword ? () -> ifHashesAreTaken(exchange, send) : send);
    }

    private static void ifHashesAreTaken(Exchange exchange, Runnable send) {
        exchange.callMember(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), status -> {
            if (new EtcdVersion(status.getVersion()).takesPasswordHashes()) {
                send.run();
            } else {
                exchange.fail(Failure.unsupported("stele: etcd " + status.getVersion()
                        + " does not accept a hashed password; set it with etcdctl"));
            }
        });
    }

    private static void send(Exchange exchange, AuthChangeRequestDecoder change) {
        String name = RequestReader.bytes(change::wrapName).toStringUtf8();
        String role = RequestReader.bytes(change::wrapRole).toStringUtf8();
        byte[] bcrypt = RequestReader.bytes(change::wrapPasswordHash).toByteArray();
        String hash = Base64.getEncoder().encodeToString(bcrypt);
        ByteString key = RequestReader.bytes(change::wrapKey);
        ByteString end = RequestReader.bytes(change::wrapRangeEnd);
        Change<?, ?> call = switch (change.change()) {
            case ENABLE ->
                new Change<>(
                        AuthGrpc.getAuthEnableMethod(),
                        AuthEnableRequest.getDefaultInstance(),
                        AuthEnableResponse::getHeader);
            case DISABLE ->
                new Change<>(
                        AuthGrpc.getAuthDisableMethod(),
                        AuthDisableRequest.getDefaultInstance(),
                        AuthDisableResponse::getHeader);
            case USER_ADD -> addUser(name, change.flags().noPassword());
            case USER_DELETE ->
                new Change<>(
                        AuthGrpc.getUserDeleteMethod(),
                        AuthUserDeleteRequest.newBuilder().setName(name).build(),
                        AuthUserDeleteResponse::getHeader);
            case USER_PASSWORD -> changePassword(name, hash);
            case USER_GRANT -> grantRole(name, role);
            case USER_REVOKE -> revokeRole(name, role);
            case ROLE_ADD ->
                new Change<>(
                        AuthGrpc.getRoleAddMethod(),
                        AuthRoleAddRequest.newBuilder().setName(name).build(),
                        AuthRoleAddResponse::getHeader);
            case ROLE_DELETE ->
                new Change<>(
                        AuthGrpc.getRoleDeleteMethod(),
                        AuthRoleDeleteRequest.newBuilder().setRole(name).build(),
                        AuthRoleDeleteResponse::getHeader);
            case ROLE_GRANT -> grantPermission(name, change.permission(), key, end);
            case ROLE_REVOKE -> revokePermission(name, key, end);
            case SBE_UNKNOWN, NULL_VAL -> throw new MalformedMessageException("unknown change of users or roles");
        };
        if (change.change() == AuthChange.USER_ADD && !change.flags().noPassword()) {
            call.sendBefore(exchange, () -> setFirstPassword(exchange, changePassword(name, hash)));
        } else {
            call.send(exchange, exchange::fail);
        }
    }

    /** The user exists by now, so a failure must not look like one after which the client may repeat the request. */
    private static void setFirstPassword(Exchange exchange, Change<?, ?> call) {
        String text = "stele: the user was added, but may still have a random password; set the password again: ";
        call.send(exchange, failure -> exchange.fail(new Failure(ErrorCode.UNKNOWN, text + failure.text(), false)));
    }

    /** A call whose response has only a header. */
    private record Change<Q, R>(MethodDescriptor<Q, R> method, Q request, Function<R, ResponseHeader> header) {
        void send(Exchange exchange, Consumer<Failure> onFailure) {
            Consumer<R> reply = done -> exchange.acknowledge(new AuthReplyEncoder(), header.apply(done));
            exchange.call(exchange.caller.withLeader(true), method, request, reply, onFailure);
        }

        void sendBefore(Exchange exchange, Runnable next) {
            exchange.call(method, request, done -> next.run());
        }
    }

    /** etcd ignores a hash here, and would accept the empty password. So the user starts with a random one. */
    private static Change<?, ?> addUser(String name, boolean hasNoPassword) {
        var request = AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword(hasNoPassword ? "" : UUID.randomUUID().toString())
                .setOptions(UserAddOptions.newBuilder().setNoPassword(hasNoPassword));
        return new Change<>(AuthGrpc.getUserAddMethod(), request.build(), AuthUserAddResponse::getHeader);
    }

    private static Change<?, ?> changePassword(String name, String hash) {
        var request = AuthUserChangePasswordRequest.newBuilder().setName(name).setHashedPassword(hash);
        return new Change<>(
                AuthGrpc.getUserChangePasswordMethod(), request.build(), AuthUserChangePasswordResponse::getHeader);
    }

    private static Change<?, ?> grantRole(String user, String role) {
        var request = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role);
        return new Change<>(AuthGrpc.getUserGrantRoleMethod(), request.build(), AuthUserGrantRoleResponse::getHeader);
    }

    private static Change<?, ?> revokeRole(String user, String role) {
        var request = AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role);
        return new Change<>(AuthGrpc.getUserRevokeRoleMethod(), request.build(), AuthUserRevokeRoleResponse::getHeader);
    }

    private static Change<?, ?> grantPermission(String role, PermissionType type, ByteString key, ByteString end) {
        var permission = Permission.newBuilder()
                .setPermTypeValue(type.value())
                .setKey(key)
                .setRangeEnd(end);
        var request = AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission);
        return new Change<>(
                AuthGrpc.getRoleGrantPermissionMethod(), request.build(), AuthRoleGrantPermissionResponse::getHeader);
    }

    private static Change<?, ?> revokePermission(String role, ByteString key, ByteString end) {
        var request = AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(role)
                .setKey(key)
                .setRangeEnd(end);
        return new Change<>(
                AuthGrpc.getRoleRevokePermissionMethod(), request.build(), AuthRoleRevokePermissionResponse::getHeader);
    }

    static void read(Exchange exchange, MessageSequence frame) {
        AuthReadRequestDecoder read = frame.decode(new AuthReadRequestDecoder());
        String name = RequestReader.bytes(read::wrapName).toStringUtf8();
        switch (read.question()) {
            case STATUS ->
                exchange.call(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance(), status -> {
                    exchange.reply(new AuthReplyEncoder(), status.getHeader())
                            .authRevision(status.getAuthRevision())
                            .enabled((short) (status.getEnabled() ? 1 : 0));
                    exchange.finish();
                });
            case USER ->
                exchange.call(
                        AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName(name).build(),
                        user -> replyNames(exchange, user.getHeader(), user.getRolesList()));
            case USERS ->
                exchange.call(
                        AuthGrpc.getUserListMethod(),
                        AuthUserListRequest.getDefaultInstance(),
                        all -> replyNames(exchange, all.getHeader(), all.getUsersList()));
            case ROLE ->
                exchange.call(
                        AuthGrpc.getRoleGetMethod(),
                        AuthRoleGetRequest.newBuilder().setRole(name).build(),
                        role -> replyPermissions(exchange, role));
            case ROLES ->
                exchange.call(
                        AuthGrpc.getRoleListMethod(),
                        AuthRoleListRequest.getDefaultInstance(),
                        all -> replyNames(exchange, all.getHeader(), all.getRolesList()));
            case SBE_UNKNOWN, NULL_VAL -> throw new MalformedMessageException("unknown query of users or roles");
        }
    }

    private static void replyNames(Exchange exchange, ResponseHeader header, List<String> names) {
        ReplyWriter out = exchange.link.replies;
        exchange.reply(new AuthReplyEncoder(), header).itemCount(names.size());
        for (String name : names) {
            out.part(new AuthNameEncoder());
            out.text(name);
        }
        exchange.finish();
    }

    private static void replyPermissions(Exchange exchange, AuthRoleGetResponse role) {
        ReplyWriter out = exchange.link.replies;
        exchange.reply(new AuthReplyEncoder(), role.getHeader()).itemCount(role.getPermCount());
        for (Permission granted : role.getPermList()) {
            out.part(new AuthPermissionEncoder()).permission(PermissionType.get((short) granted.getPermTypeValue()));
            out.bytes(granted.getKey()).bytes(granted.getRangeEnd());
        }
        exchange.finish();
    }
}
