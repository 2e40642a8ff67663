package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.ParserFuzz;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.request.Permission;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.Route;
import io.stele.machine.request.Router;
import io.stele.protocol.RequestFrame;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Takes native frames through the steps that decode them in a member: framing, routing, validation and apply. */
class RequestFuzzTest {
    @AutoClose
    private final MachineFixture fixture = new MachineFixture();

    private final Router router = new Router();
    private int appliedCount;

    @Test
    @Timeout(120)
    void shouldServeOrRefuseAnyFrameAtLinearCost() throws Exception {
        RequestCodec codec = new RequestCodec();
        Request txn = new Request.Txn(
                List.of(new Request.Compare("a", "z", 0, 0, 0, "")),
                List.of(Request.put("a", "1"), Request.txn(Request.range("a", "z"), Request.delete("b"))),
                List.of(Request.sorted("a", "z", 5, 1, 1)));
        byte[] nested = new byte[codec.encode(txn, 1)];
        codec.buffer().getBytes(0, nested);
        List<byte[]> blank = new ArrayList<>();
        for (RequestType type : RequestType.values()) {
            blank.add(AuthRequests.blank(type).byteArray());
        }
        ParserFuzz fuzz = new ParserFuzz(null, this::serve);
        fuzz.check(List.of(nested), 1 << 20);
        fuzz.check(blank, 1 << 20);
        assertTrue(appliedCount > 100, appliedCount + " entries");
        fixture.check();
    }

    /** The buffer has exactly the frame's length, so a read beyond the frame throws. */
    private void serve(byte[] input) {
        UnsafeBuffer frame = new UnsafeBuffer(input);
        if (!RequestFrame.isValid(frame, 0, input.length)) {
            assertFalse(RequestFrame.refusalText(frame, 0, input.length).isEmpty());
            return;
        }
        RequestType type = RequestType.of(frame, 0);
        if (type == null || type.permission() == Permission.INTERNAL) {
            return; // the node refuses these from clients
        }
        boolean isWrite = router.route(type, frame, 0, input.length) == Route.PROPOSE;
        if (fixture.machine().checks().validate(frame, 0, input.length) == null && isWrite) {
            fixture.applyAs(null, frame);
            appliedCount++;
        }
    }
}
