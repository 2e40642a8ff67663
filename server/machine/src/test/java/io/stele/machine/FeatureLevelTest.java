package io.stele.machine;

import static io.stele.machine.AuthRequests.blank;
import static io.stele.machine.AuthRequests.change;
import static io.stele.machine.AuthRequests.level;
import static io.stele.machine.AuthRequests.message;
import static io.stele.machine.AuthRequests.with;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.index.sim.HeapKeyIndex;
import io.stele.machine.model.Request;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.MemberRecord;
import io.stele.machine.record.TreeIds;
import io.stele.machine.request.Availability;
import io.stele.machine.request.Permission;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.Route;
import io.stele.machine.request.Router;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageTable;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.MemberChangeRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.NoOperationDecoder;
import io.stele.protocol.codec.PingRequestDecoder;
import io.stele.protocol.codec.ProbeRequestDecoder;
import io.stele.protocol.codec.TokenAction;
import io.stele.protocol.codec.TokenRequestDecoder;
import io.stele.storage.file.UnsupportedVersionException;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The replicated feature level, and what the machine does with entries and states that are newer than it. */
class FeatureLevelTest {

    @AutoClose
    private final MachineFixture fixture = new MachineFixture();

    @Test
    void shouldHaveARowForEveryRequestOfTheSchema() {
        for (int id = 0; id <= MessageTable.TEMPLATE_ID_MAX; id++) {
            MessageTable.Kind kind = MessageTable.kind(id);
            boolean isInternal = kind == MessageTable.Kind.INTERNAL;
            boolean hasNoHandler = id == PingRequestDecoder.TEMPLATE_ID
                    || id == ProbeRequestDecoder.TEMPLATE_ID
                    || id == NoOperationDecoder.TEMPLATE_ID;
            RequestType row = RequestType.of(id);
            assertEquals((kind.isClientRequest() || isInternal) && !hasNoHandler, row != null, MessageTable.name(id));
            if (row != null) {
                assertEquals(isInternal, row.permission() == Permission.INTERNAL, row.name());
                assertEquals(isInternal, row.availability().source() == Availability.Source.INTERNAL, row.name());
            }
        }
    }

    @Test
    void shouldOnlyRiseAndSurviveARestore() {
        assertEquals(0, fixture.machine().digestLow(), "level 1 adds nothing to the digest");
        assertEquals(
                0x0002_454C_4554_5353L,
                fixture.store().userMetadata().getLong(0, LITTLE_ENDIAN),
                "the released format");
        fixture.applyAs(null, level(2));
        fixture.applyAs(null, level(1));
        assertNotEquals(0, fixture.machine().digestLow());
        MachineRestore.begin(fixture.store(), List.of(new MemberRecord(1, "a", List.of(), List.of())), 0, false);
        fixture.checkpointAndRestart();
        assertEquals(2, fixture.machine().featureLevel());
        fixture.check();
    }

    @Test
    void shouldReplayAuthEnableOfTheFirstReleaseAsRefused() {
        fixture.applyAs(null, change(AuthChange.USER_ADD, "root", ""));
        fixture.applyAs(null, change(AuthChange.USER_GRANT, "root", "root"));
        assertEquals(ApiError.AUTH_NOT_ENFORCED, fixture.applyAs(null, change(AuthChange.ENABLE, "", "")));
        assertFalse(fixture.machine().auth().isEnabled());
    }

    @Test
    void shouldStopAtAnUnknownEntryAndChangeNothing() {
        UnsafeBuffer txn = new UnsafeBuffer(AuthRequests.of(Request.txn(Request.put("a", "1"), new Request.None())));
        int lastPart = txn.capacity() - MessageHeaderDecoder.ENCODED_LENGTH - NoOperationDecoder.BLOCK_LENGTH;
        txn.putByte(lastPart + MessageHeaderDecoder.templateIdEncodingOffset(), (byte) 99);
        StateMachine machine = fixture.machine();
        for (DirectBuffer entry : List.of(
                message(99, 8),
                txn,
                level(FeatureLevel.CURRENT + 1),
                blank(RequestType.STATUS),
                with(blank(RequestType.AUTH_CHANGE), AuthChangeRequestDecoder.changeEncodingOffset(), 12),
                with(blank(RequestType.ALARM), AlarmRequestDecoder.alarmEncodingOffset(), 3),
                with(blank(RequestType.TOKEN), TokenRequestDecoder.actionEncodingOffset(), 5))) {
            UnsupportedVersionException e =
                    assertThrows(UnsupportedVersionException.class, () -> fixture.applyAs(null, entry));
            assertEquals(
                    List.of(FeatureLevel.CURRENT + 1L, (long) FeatureLevel.CURRENT), List.of(e.found(), e.supported()));
        }
        UnsafeBuffer version2 = new UnsafeBuffer(new byte[] {2});
        for (byte type : new byte[] {StateMachine.MEMBERSHIP, 4}) {
            assertThrows(UnsupportedVersionException.class, () -> machine.apply(1, 1, type, version2, 0, 1, null));
        }
        assertEquals(List.of(0L, 0L), List.of(machine.appliedIndex(), machine.keyCount()));
    }

    /** Otherwise a client could stop the cluster with one request. */
    @Test
    void shouldApplyEveryRequestThatPassesValidation() {
        Router router = new Router();
        Random random = new Random(5);
        int applied = 0;
        for (RequestType type : RequestType.values()) {
            for (int i = 0; i < 500 && type.permission() != Permission.INTERNAL; i++) {
                UnsafeBuffer request = with(
                        with(blank(type), 24 + random.nextInt(12), random.nextInt(14)),
                        24 + random.nextInt(12),
                        random.nextInt(256));
                int length = request.capacity();
                if (RequestFrame.isValid(request, 0, length)
                        && fixture.machine().checks().validate(request, 0, length) == null
                        && router.route(type, request, 0, length) == Route.PROPOSE) {
                    fixture.applyAs(null, request);
                    applied++;
                }
            }
        }
        assertTrue(applied > 1000, applied + " entries");
        fixture.check();
    }

    @Test
    void shouldRequireLevelEightToRevokeAToken() {
        DirectBuffer revoke =
                with(blank(RequestType.TOKEN), TokenRequestDecoder.actionEncodingOffset(), TokenAction.REVOKE.value());
        assertEquals(8, new EntryLevel().require(StateMachine.COMMAND, revoke, 0, revoke.capacity(), 8));
    }

    @Test
    void shouldRequireLevelTwoForContentThatTheFirstReleaseCannotRead() {
        assertEquals(1, levelOf(memberChange(1, "http://unix:1", "")));
        assertEquals(2, levelOf(memberChange(5, "http://a:1,https://a:2", "")));
        assertEquals(1, levelOf(memberChange(6, "", "https://a:2")));
        assertEquals(2, levelOf(change(AuthChange.ENABLE, "", "")));
        DirectBuffer put = AuthRequests.of(Request.put("k", "v".repeat(RequestLevel.BASE_LENGTH_MAX)));
        assertEquals(2, levelOf(put));
        assertEquals(2, new EntryLevel().require(StateMachine.COMMAND, put, 0, put.capacity(), 2));
    }

    private static DirectBuffer memberChange(int operation, String peerUrls, String clientUrls) {
        return with(
                message(
                        MemberChangeRequestDecoder.TEMPLATE_ID,
                        MemberChangeRequestDecoder.BLOCK_LENGTH,
                        "",
                        peerUrls,
                        clientUrls),
                MemberChangeRequestDecoder.operationEncodingOffset(),
                operation);
    }

    private static int levelOf(DirectBuffer request) {
        return RequestLevel.of(RequestType.of(request, 0), request, 0, request.capacity());
    }

    @Test
    void shouldActAsAnOlderReleaseWhenLimited() {
        MachineLimits old = new MachineLimits().withFeatureLevelMax(1);
        try (MachineFixture member = new MachineFixture(old)) {
            assertThrows(UnsupportedVersionException.class, () -> member.applyAs(null, level(2)));
            assertThrows(UnsupportedVersionException.class, () -> member.admin(AuthRequests.of(Request.put("a", "1"))));
        }
        fixture.applyAs(null, level(2));
        assertThrows(
                UnsupportedVersionException.class, () -> new StateMachine(fixture.store(), new HeapKeyIndex(), old));
    }

    @Test
    void shouldNotMistakeANewerStateForADamagedOne() {
        ReceivedState received = new ReceivedState(fixture.store());
        received.onEntry(TreeIds.SESSIONS, new UnsafeBuffer(new byte[2]), 0, 1, 1, 1);
        new MachineMetadata(fixture.store().userMetadata()).featureLevel(FeatureLevel.CURRENT + 1);
        assertThrows(UnsupportedVersionException.class, () -> received.problem(0, 0));
    }
}
