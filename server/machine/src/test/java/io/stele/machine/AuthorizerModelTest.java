package io.stele.machine;

import static io.stele.machine.AuthRequests.change;
import static io.stele.machine.AuthRequests.grant;
import static io.stele.machine.AuthRequests.revoke;
import static io.stele.machine.AuthRequests.watch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.auth.Principal;
import io.stele.machine.model.Request;
import io.stele.machine.request.RequestType;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.PermissionType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The authorizer against a model that tests every key of a small universe against every permission. */
class AuthorizerModelTest {
    private static final String ALPHABET = "\0a\377";
    private static final List<String> BOUNDS = keys(2);

    /** One byte longer than the bounds, so that it has a key in every gap between them. */
    private static final List<String> UNIVERSE = keys(3);

    private final Random random = new Random(Long.getLong("seed", 27));
    private final Map<Span, PermissionType> permissions = new HashMap<>();
    private final Set<String> roles = new TreeSet<>();
    private final Map<String, Long> leaseOfKey = new TreeMap<>();

    private record Span(String role, String key, String end) {}

    @Test
    @Tag("slow")
    void shouldAgreeWithTheModel() {
        int[] outcomes = new int[2];
        try (MachineFixture fixture = new MachineFixture().withAuth()) {
            fixture.admin(change(AuthChange.USER_ADD, "u", ""));
            for (int i = 1; i <= 3; i++) {
                fixture.admin(change(AuthChange.ROLE_ADD, "r" + i, ""), AuthRequests.of(new Request.LeaseGrant(i, 60)));
            }
            for (int round = 0; round < Integer.getInteger("rounds", 1000); round++) {
                mutate(fixture);
                for (int i = 0; i < 20; i++) {
                    Request.Operation request = operation(0);
                    boolean expected = allows(request);
                    assertEquals(
                            expected, isAllowed(fixture, AuthRequests.of(request)), () -> request + " " + permissions);
                    outcomes[expected ? 1 : 0]++;
                }
                String key = key();
                String end = end(key);
                assertEquals(may(PermissionType.READ, key, end), isAllowed(fixture, watch(key, end)));
                assertEquals(mayWriteLease(1), isAllowed(fixture, AuthRequests.of(new Request.LeaseRevoke(1))));
            }
            fixture.check();
        }
        assertTrue(outcomes[0] > 3000 && outcomes[1] > 3000, Arrays.toString(outcomes));
    }

    private static boolean isAllowed(MachineFixture fixture, DirectBuffer request) {
        Principal user = Principal.user("u", fixture.machine().auth().revision());
        return fixture.machine().authorizer().check(user, RequestType.of(request, 0), request, 0, request.capacity())
                == null;
    }

    private void mutate(MachineFixture fixture) {
        String role = "r" + (1 + random.nextInt(3));
        String key = key();
        Span span = new Span(role, key, end(key));
        switch (random.nextInt(10)) {
            case 0 -> {
                fixture.admin(change(AuthChange.ROLE_DELETE, role, ""), change(AuthChange.ROLE_ADD, role, ""));
                roles.remove(role);
                permissions.keySet().removeIf(each -> each.role.equals(role));
            }
            case 1 -> {
                long lease = random.nextInt(4);
                fixture.admin(AuthRequests.of(Request.put(key, "v", lease)));
                leaseOfKey.put(key, lease);
            }
            case 2 -> {
                if (roles.remove(role)) {
                    fixture.admin(change(AuthChange.USER_REVOKE, "u", role));
                }
            }
            default -> {
                if (permissions.remove(span) != null) {
                    fixture.admin(revoke(role, key, span.end));
                } else {
                    PermissionType type = PermissionType.get((short) random.nextInt(3));
                    fixture.admin(grant(role, type, key, span.end), change(AuthChange.USER_GRANT, "u", role));
                    permissions.put(span, type);
                    roles.add(role);
                }
            }
        }
    }

    private boolean allows(Request.Operation operation) {
        if (operation instanceof Request.Put put) {
            return mayChange(put.key(), "", put.previous()) && (put.lease() == 0 || mayWriteLease(put.lease()));
        }
        if (operation instanceof Request.DeleteRange delete) {
            return mayChange(delete.key(), delete.end(), delete.previous());
        }
        if (operation instanceof Request.Range range) {
            return may(PermissionType.READ, range.key(), range.end());
        }
        Request.Txn txn = (Request.Txn) operation;
        return txn.compares().stream().allMatch(compare -> may(PermissionType.READ, compare.key(), compare.end()))
                && txn.success().stream().allMatch(this::allows)
                && txn.failure().stream().allMatch(this::allows);
    }

    private boolean mayChange(String key, String end, boolean wantsPrevious) {
        return may(PermissionType.WRITE, key, end) && (!wantsPrevious || may(PermissionType.READ, key, end));
    }

    private boolean mayWriteLease(long lease) {
        return leaseOfKey.keySet().stream()
                .allMatch(key -> leaseOfKey.get(key) != lease || may(PermissionType.WRITE, key, ""));
    }

    private boolean may(PermissionType type, String key, String end) {
        return UNIVERSE.stream().filter(each -> isIn(each, key, end)).allMatch(each -> isGranted(type, each));
    }

    private boolean isGranted(PermissionType type, String key) {
        for (Map.Entry<Span, PermissionType> permission : permissions.entrySet()) {
            Span span = permission.getKey();
            boolean hasType = permission.getValue() == type || permission.getValue() == PermissionType.READWRITE;
            if (hasType && roles.contains(span.role) && isIn(key, span.key, span.end)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isIn(String each, String key, String end) {
        return end.isEmpty()
                ? each.equals(key)
                : each.compareTo(key) >= 0 && (end.equals("\0") || each.compareTo(end) < 0);
    }

    private Request.Operation operation(int depth) {
        String key = key();
        return switch (random.nextInt(depth < 3 ? 4 : 3)) {
            case 0 -> new Request.Put(key, "v", random.nextInt(4), random.nextBoolean(), false, false);
            case 1 -> Request.range(key, end(key));
            case 2 -> new Request.DeleteRange(key, end(key), random.nextBoolean());
            default ->
                new Request.Txn(
                        random.nextBoolean() ? List.of() : List.of(new Request.Compare(key, end(key), 0, 0, 0, "")),
                        branch(depth),
                        branch(depth));
        };
    }

    private List<Request.Operation> branch(int depth) {
        return Stream.generate(() -> operation(depth + 1))
                .limit(random.nextInt(3))
                .toList();
    }

    private String key() {
        return BOUNDS.get(random.nextInt(BOUNDS.size()));
    }

    private String end(String key) {
        String end = key();
        return end.equals("\0") || end.compareTo(key) > 0 ? end : "";
    }

    private static List<String> keys(int lengthMax) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < ALPHABET.length() && lengthMax > 0; i++) {
            String first = ALPHABET.substring(i, i + 1);
            keys.add(first);
            keys(lengthMax - 1).forEach(rest -> keys.add(first + rest));
        }
        return keys;
    }
}
