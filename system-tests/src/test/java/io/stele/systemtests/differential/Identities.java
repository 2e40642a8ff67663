package io.stele.systemtests.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.stele.gateway.authpb.Permission;
import io.stele.gateway.etcdserverpb.AuthDisableRequest;
import io.stele.gateway.etcdserverpb.AuthEnableRequest;
import io.stele.gateway.etcdserverpb.AuthRoleAddRequest;
import io.stele.gateway.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.stele.gateway.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.stele.gateway.etcdserverpb.AuthUserAddRequest;
import io.stele.gateway.etcdserverpb.AuthUserGrantRoleRequest;
import io.stele.gateway.etcdserverpb.LeaseRevokeRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** The users of a run with authentication: their creation, changes to their permissions, and each request's sender. */
final class Identities {
    static final String ANONYMOUS = "";
    static final String ROOT = "root";
    static final String PASSWORD = "secret";

    /** Each has a role of its own name. */
    private static final List<String> USERS = List.of("u1", "u2", "u3");

    /** Adjacent, overlapping, single-key and open ranges over the keys of {@link DataRequests}. */
    private static final String[][] RANGES = {
        {"k0", "k4"}, {"k4", "k9"}, {"k2", "l"}, {"k1", ""}, {"dir/", "k0"}, {"k6", "\0"}
    };

    private final Random random;
    private final EtcdVersion version;

    Identities(Random random, EtcdVersion version) {
        this.random = random;
        this.version = version;
    }

    static List<String> names() {
        return Stream.concat(Stream.of(ROOT), USERS.stream()).toList();
    }

    /** Creates the users and enables authentication. */
    static List<Message> setUp() {
        List<Message> requests = new ArrayList<>();
        for (String name : names()) {
            requests.add(AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setPassword(PASSWORD)
                    .build());
            requests.add(AuthRoleAddRequest.newBuilder().setName(name).build());
            requests.add(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(name)
                    .setRole(name)
                    .build());
        }
        requests.add(AuthEnableRequest.getDefaultInstance());
        return requests;
    }

    Message permissionChange() {
        String[] range = RANGES[random.nextInt(RANGES.length)];
        ByteString key = ByteString.copyFromUtf8(range[0]);
        ByteString end = ByteString.copyFromUtf8(range[1]);
        if (random.nextInt(4) == 0) {
            return AuthRoleRevokePermissionRequest.newBuilder()
                    .setRole(user())
                    .setKey(key)
                    .setRangeEnd(end)
                    .build();
        }
        return AuthRoleGrantPermissionRequest.newBuilder()
                .setName(user())
                .setPerm(Permission.newBuilder()
                        .setPermTypeValue(Math.min(2, random.nextInt(4)))
                        .setKey(key)
                        .setRangeEnd(end))
                .build();
    }

    String sender(Message request) {
        boolean isOldEtcd = !version.checksAllPermissions();
        int choice = random.nextInt(10);
        if (request instanceof AuthDisableRequest) {
            return user(); // root would end the checks for the rest of the run
        }
        if (choice < 3 || hasInvertedRange(request) || (isOldEtcd && !isCheckedByOldEtcd(request))) {
            return ROOT;
        }
        return choice == 3 && !(isOldEtcd && isAnonymousDifferent(request)) ? ANONYMOUS : user();
    }

    /** Such a range holds no key. Whether etcd denies it depends on the shape of the user's permissions. */
    private static boolean hasInvertedRange(Object value) {
        if (value instanceof List<?> values) {
            return values.stream().anyMatch(Identities::hasInvertedRange);
        }
        if (!(value instanceof Message message)) {
            return false;
        }
        var type = message.getDescriptorForType();
        if (type.findFieldByName("range_end") == null) {
            return hasInvertedRange(List.copyOf(message.getAllFields().values()));
        }
        String key = ((ByteString) message.getField(type.findFieldByName("key"))).toStringUtf8();
        String end = ((ByteString) message.getField(type.findFieldByName("range_end"))).toStringUtf8();
        return !end.isEmpty() && !end.equals("\0") && end.compareTo(key) <= 0;
    }

    private String user() {
        return USERS.get(random.nextInt(USERS.size()));
    }

    /** Old releases let any sender revoke a lease without keys, and give a watch another cancel reason. */
    private static boolean isAnonymousDifferent(Message request) {
        return request instanceof LeaseRevokeRequest || request instanceof WatchRequest;
    }

    private static boolean isCheckedByOldEtcd(Message request) {
        if (request instanceof TxnRequest txn) {
            return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                    .noneMatch(operation -> operation.hasRequestTxn()
                            || operation.getRequestPut().getPrevKv()
                            || operation.getRequestPut().getLease() != 0);
        }
        String type = request.getDescriptorForType().getName();
        return type.matches(
                "(Auth.*|Range|Put|DeleteRange|LeaseRevoke|Watch|Hash.*|Defragment|Member(?!List).*)Request");
    }
}
