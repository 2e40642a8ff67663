package io.stele.machine;

import static io.stele.machine.AuthRequests.blank;
import static io.stele.machine.AuthRequests.change;
import static io.stele.machine.AuthRequests.grant;
import static io.stele.machine.AuthRequests.read;
import static io.stele.machine.AuthRequests.revoke;
import static io.stele.machine.AuthRequests.watch;
import static io.stele.machine.AuthRequests.with;
import static io.stele.protocol.ApiError.PERMISSION_DENIED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stele.machine.auth.Principal;
import io.stele.machine.model.Request;
import io.stele.machine.request.RequestType;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthQuestion;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.OpenSessionReplyDecoder;
import io.stele.protocol.codec.PermissionType;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Permissions, with a case for each authorization flaw that etcd has published. The user may read r and write w. */
class AuthorizerTest {
    private static final int LEASE = 7;

    @AutoClose("checkAndClose")
    private final MachineFixture fixture = new MachineFixture().withAuth();

    @BeforeEach
    void addUser() {
        fixture.admin(
                change(AuthChange.USER_ADD, "u", ""),
                change(AuthChange.ROLE_ADD, "role", ""),
                grant("role", PermissionType.READ, "r", ""),
                grant("role", PermissionType.WRITE, "w", ""),
                change(AuthChange.USER_GRANT, "u", "role"),
                AuthRequests.of(new Request.LeaseGrant(LEASE, 60)),
                AuthRequests.of(Request.put("secret", "s", LEASE)));
    }

    /** CVE-2026-33413. A new request type that is open to callers without a role has to be listed here. */
    @Test
    void shouldDenyEveryRequestTypeThatIsNotListed() {
        Set<RequestType> open = EnumSet.of(
                RequestType.CANCEL,
                RequestType.WATCH_CANCEL,
                RequestType.WATCH_PROGRESS,
                RequestType.METRICS,
                RequestType.AUTHENTICATE);
        assertEquals(open, allowedTypes(Principal.ANONYMOUS));
        open.addAll(List.of(RequestType.STATUS, RequestType.MEMBER_LIST, RequestType.LINEAGE));
        assertEquals(open, allowedTypes(Principal.MONITOR));
        open.addAll(List.of(
                RequestType.LOGOUT,
                RequestType.OPEN_SESSION,
                RequestType.CLOSE_SESSION,
                RequestType.LEASE_GRANT,
                RequestType.LEASE_LEASES,
                RequestType.ALARM,
                RequestType.LEASE_REVOKE,
                RequestType.LEASE_KEEP_ALIVE,
                RequestType.LEASE_TIME_TO_LIVE,
                RequestType.TXN));
        assertEquals(open, allowedTypes(user("u")), "with leases and transactions that have no keys");
        assertEquals(
                PERMISSION_DENIED,
                check(with(blank(RequestType.ALARM), AlarmRequestDecoder.actionEncodingOffset(), 2)));
    }

    /** CVE-2026-33343. */
    @Test
    void shouldCheckNestedTransactions() {
        assertNull(apply(nested(Request.get("r"))));
        assertEquals(PERMISSION_DENIED, apply(nested(Request.get("secret"))));
        assertEquals(
                PERMISSION_DENIED, apply(new Request.Txn(List.of(), List.of(), List.of(nested(Request.delete("r"))))));
    }

    /** CVE-2026-44283. */
    @Test
    void shouldCheckPreviousValuesAndLeasesInTransactions() {
        assertNull(apply(nested(Request.put("w", "1"))));
        assertEquals(PERMISSION_DENIED, apply(nested(new Request.Put("w", "2", 0, true, false, false))));
        assertEquals(PERMISSION_DENIED, apply(nested(new Request.DeleteRange("w", "", true))));
        assertEquals(PERMISSION_DENIED, apply(nested(Request.put("w", "2", LEASE))));
        assertEquals("1", fixture.get("w").value());
    }

    /** CVE-2023-32082. */
    @Test
    void shouldProtectTheKeysOfALease() {
        UnsafeBuffer timeToLive = with(
                blank(RequestType.LEASE_TIME_TO_LIVE), LeaseTimeToLiveRequestDecoder.leaseIdEncodingOffset(), LEASE);
        assertNull(check(timeToLive));
        assertEquals(
                PERMISSION_DENIED, check(with(timeToLive, LeaseTimeToLiveRequestDecoder.flagsEncodingOffset(), 1)));
        assertEquals(
                PERMISSION_DENIED,
                check(with(
                        blank(RequestType.LEASE_KEEP_ALIVE),
                        LeaseKeepAliveRequestDecoder.leaseIdEncodingOffset(),
                        LEASE)));
        assertEquals(PERMISSION_DENIED, apply(new Request.LeaseRevoke(LEASE)));
        assertEquals(PERMISSION_DENIED, listLeases());
        fixture.admin(grant("role", PermissionType.READ, "secret", ""));
        assertNull(check(timeToLive));
        assertNull(listLeases());
    }

    /** GHSA-xg4h-6gfc-h4m8. */
    @Test
    void shouldNotWatchFromAKeyWithPermissionForThatKeyAlone() {
        assertNull(check(watch("r", "")));
        assertEquals(PERMISSION_DENIED, check(watch("r", "\0")));
        assertEquals(PERMISSION_DENIED, check(watch("", "\0")));
        fixture.admin(grant("role", PermissionType.READ, "\0", "\0"));
        assertNull(check(watch("", "\0")));
    }

    /** etcd 3.5 diverged when a restarted member judged entries differently from the others. */
    @Test
    void shouldKeepEnforcementInTheStateAndItsDigest() {
        fixture.admin(change(AuthChange.DISABLE, "", ""));
        long disabled = fixture.machine().digestLow();
        fixture.admin(change(AuthChange.ENABLE, "", ""));
        assertNotEquals(disabled, fixture.machine().digestLow());
        fixture.checkpointAndRestart();
        assertNull(apply(Request.put("w", "1")));
        assertEquals(ApiError.USER_NAME_EMPTY, fixture.applyAs(null, AuthRequests.of(Request.put("w", "2"))));
    }

    @Test
    void shouldAuthorizeAnEntryByTheStateAtApply() {
        Principal admitted = user("u");
        DirectBuffer put = AuthRequests.of(Request.put("w", "1"));
        fixture.admin(change(AuthChange.ROLE_ADD, "unrelated", ""));
        assertNull(fixture.applyAs(admitted, put));
        assertEquals(
                ApiError.AUTH_OLD_REVISION,
                fixture.applyAs(new Principal(Principal.Kind.JWT_USER, "u", admitted.authRevision()), put));
        fixture.admin(revoke("role", "w", ""));
        assertEquals(PERMISSION_DENIED, fixture.applyAs(admitted, put));
        fixture.admin(
                change(AuthChange.USER_DELETE, "u", ""),
                change(AuthChange.USER_ADD, "u", ""),
                change(AuthChange.USER_GRANT, "u", "root"));
        assertEquals(ApiError.AUTH_OLD_REVISION, fixture.applyAs(admitted, put), "another user of the same name");
    }

    @Test
    void shouldKeepASessionToItsUserAndNotRememberDenials() {
        fixture.applyAs(user("root"), AuthRequests.of(new Request.OpenSession(1)));
        long session = new OpenSessionReplyDecoder()
                .wrapAndApplyHeader(fixture.encoder.buffer(), 0, new MessageHeaderDecoder())
                .sessionId();
        DirectBuffer write = AuthRequests.of(new Request.Once(session, 1, new Request.DeleteRange("secret", "", true)));
        assertEquals(ApiError.AUTH_OLD_REVISION, fixture.applyAs(Principal.user("root", 1), write));
        assertNull(fixture.applyAs(user("root"), write));
        fixture.checkpointAndRestart();
        fixture.check();
        assertEquals(ApiError.SESSION_NOT_FOUND, apply(new Request.Once(session, 1, Request.put("w", "1"))));
        assertEquals(ApiError.SESSION_NOT_FOUND, apply(new Request.CloseSession(session)));
        assertNull(fixture.applyAs(user("root"), AuthRequests.of(new Request.CloseSession(session))));
    }

    @Test
    void shouldLetAUserReadOnlyItsOwnRecords() {
        assertNull(check(read(AuthQuestion.USER, "u")));
        assertNull(check(read(AuthQuestion.ROLE, "role")));
        assertEquals(PERMISSION_DENIED, check(read(AuthQuestion.USER, "root")));
        assertEquals(PERMISSION_DENIED, check(read(AuthQuestion.ROLE, "root")));
        assertEquals(PERMISSION_DENIED, check(read(AuthQuestion.USERS, "u")));
    }

    @Test
    void shouldNotLockOutRoot() {
        for (AuthChange change : List.of(AuthChange.USER_DELETE, AuthChange.USER_REVOKE, AuthChange.ROLE_DELETE)) {
            assertEquals(
                    ApiError.INVALID_AUTH_MANAGEMENT, fixture.applyAs(user("root"), change(change, "root", "root")));
        }
    }

    private Set<RequestType> allowedTypes(Principal principal) {
        Set<RequestType> types = EnumSet.allOf(RequestType.class);
        types.removeIf(type -> check(principal, blank(type)) != null);
        return types;
    }

    private ApiError listLeases() {
        DirectBuffer request = blank(RequestType.LEASE_LEASES);
        fixture.encoder.reset();
        fixture.machine().reads().read(user("u"), request, 0, request.capacity(), 4096, fixture.encoder);
        return AuthRequests.error(fixture.encoder.buffer());
    }

    private static Request.Txn nested(Request.Operation operation) {
        return Request.txn(Request.txn(operation));
    }

    private Principal user(String name) {
        return Principal.user(name, fixture.machine().auth().revision());
    }

    private ApiError apply(Request request) {
        return fixture.applyAs(user("u"), AuthRequests.of(request));
    }

    private ApiError check(DirectBuffer request) {
        return check(user("u"), request);
    }

    private ApiError check(Principal principal, DirectBuffer request) {
        return fixture.machine()
                .authorizer()
                .check(principal, RequestType.of(request, 0), request, 0, request.capacity());
    }
}
