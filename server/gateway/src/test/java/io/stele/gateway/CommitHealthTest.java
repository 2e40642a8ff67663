package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.ApiError;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.CancelRequestDecoder;
import io.stele.protocol.codec.ErrorReplyEncoder;
import io.stele.protocol.codec.MemberProblem;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.StatusReplyEncoder;
import io.stele.transport.frontend.FrontEndContext;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.connection.ClientLinkContext;
import io.stele.transport.server.connection.NettyClientLink;
import io.stele.transport.server.port.FrontEndSettings;
import io.stele.transport.server.port.PortUse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The test plays a member that has a leader, but reports that it cannot commit, or refuses requests. Its texts
 * are not those of a real member, so only the codes can decide.
 */
@Timeout(60)
final class CommitHealthTest implements ClientHandler {
    private static final String REASON = "any words for the problem";
    private static final String FINDING = "any words for the finding";

    private final EtcdFrontEnd frontEnd = new EtcdFrontEnd();
    private final NettyClientLink link = new NettyClientLink(new ClientLinkContext()
            .address(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    PortUse.CLIENTS,
                    frontEnd.protocols(PortUse.CLIENTS)));
    private final HttpClient client = HttpClient.newHttpClient();
    private final Set<Long> heldReads = new HashSet<>();
    private boolean holdsReads;
    private ApiError refusal;
    private String errors = "another line\n" + REASON + "\n" + FINDING;
    private MemberProblem problem = MemberProblem.CANNOT_COMMIT;
    private boolean hasNoSpace;
    private boolean isCorrupt;
    private boolean awaitsLostWrites;

    @BeforeEach
    void start() {
        frontEnd.start(new FrontEndContext(
                link,
                1,
                2,
                "m",
                "3.7.0",
                1 << 20,
                1_000,
                FrontEndSettings.DEFAULT,
                line -> {},
                List::of,
                List.of(),
                () -> false,
                () -> false));
    }

    @AfterEach
    void close() {
        frontEnd.close();
        link.close();
    }

    @Test
    void shouldFailHealthAndReadinessButStayLive() throws Exception {
        for (String path : List.of("/health", "/readyz")) {
            HttpResponse<String> response = get(path);
            assertEquals(503, response.statusCode());
            assertTrue(response.body().contains(REASON), response.body());
        }
        assertEquals(200, get("/livez").statusCode());
        assertEquals(200, get("/health?serializable=true").statusCode());
    }

    @Test
    void shouldStayLiveWhileTheStateIsDamaged() throws Exception {
        for (ApiError damage : List.of(ApiError.UNHEALTHY, ApiError.CORRUPT)) {
            refusal = damage;
            assertEquals(200, get("/livez").statusCode());
            assertEquals(503, get("/readyz/serializable_read").statusCode());
            assertEquals(503, get("/health?serializable=true").statusCode());
        }
        refusal = ApiError.UNIMPLEMENTED;
        assertEquals(503, get("/livez").statusCode());
    }

    @Test
    void shouldStayLiveUntilTheDiskHangs() throws Exception {
        problem = MemberProblem.DISK_STALLED;
        assertEquals(200, get("/livez").statusCode());
        assertEquals(503, get("/readyz").statusCode());
        problem = MemberProblem.DISK_HUNG;
        assertEquals(503, get("/livez").statusCode());
    }

    @Test
    void shouldFailEvenSerializableHealthOfALostMember() throws Exception {
        problem = MemberProblem.DECLARED_LOST;
        assertEquals(health(REASON), get("/health?serializable=true").body());
    }

    @Test
    void shouldReportAlarmsUnlessTheyAreExcluded() throws Exception {
        problem = MemberProblem.NONE;
        hasNoSpace = true;
        assertEquals(health("ALARM NOSPACE"), get("/health").body());
        assertEquals(200, get("/health?exclude=NOSPACE").statusCode());
        assertEquals(200, get("/readyz").statusCode());
        isCorrupt = true;
        assertEquals(health("ALARM CORRUPT"), get("/health?exclude=NOSPACE").body());
        assertEquals(503, get("/readyz/data_corruption").statusCode());
    }

    @Test
    void shouldSayWhyTheClusterWaitsForLostWrites() throws Exception {
        awaitsLostWrites = true;
        assertEquals(health(REASON + "; " + FINDING), get("/health").body());
    }

    /** A text can hold any words, because it names members. */
    @Test
    void shouldIgnoreWordsThatComeWithoutACode() throws Exception {
        problem = MemberProblem.NONE;
        errors = """
                stele: cannot commit: waiting for member NOSPACE
                stele: cannot apply: the disk hangs: CORRUPT
                stele: cluster origin mismatch""";
        for (String path : List.of("/health", "/readyz", "/livez")) {
            assertEquals(200, get(path).statusCode(), path);
        }
    }

    /** Such a read would time out, and the member would log it as slow and count it as failed. */
    @Test
    void shouldLeaveNoReadWaitingWhenTheStatusDecides() throws Exception {
        holdsReads = true;
        for (String path : List.of("/health", "/readyz/linearizable_read")) {
            assertEquals(503, get(path).statusCode(), path);
            while (!heldReads.isEmpty() && !Thread.currentThread().isInterrupted()) {
                link.poll(this, 10);
            }
            assertEquals(Set.of(), heldReads, path);
        }
    }

    private static String health(String reason) {
        return "{\"health\":\"false\",\"reason\":\"" + reason + "\"}\n";
    }

    private HttpResponse<String> get(String path) throws Exception {
        var response = client.sendAsync(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + link.ports()[0] + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        while (!response.isDone() && !Thread.currentThread().isInterrupted()) {
            link.poll(this, 10);
            link.flush();
            Thread.onSpinWait();
        }
        return response.get();
    }

    /** A read check takes any reply that is not an error as success, so the status serves for both. */
    @Override
    public void onRequest(long connectionId, DirectBuffer request, int offset, int length) {
        int templateId = RequestFrame.templateId(request, offset);
        if (templateId == CancelRequestDecoder.TEMPLATE_ID) {
            heldReads.remove(ReplySplitter.correlationId(request, offset));
            return;
        }
        if (holdsReads && templateId == RangeRequestDecoder.TEMPLATE_ID) {
            heldReads.add(ReplySplitter.correlationId(request, offset));
            return;
        }
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        if (refusal != null) {
            ErrorReplyEncoder error = new ErrorReplyEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
            error.correlationId(ReplySplitter.correlationId(request, offset));
            error.code(refusal.code()).text(refusal.text());
            assertEquals(SendResult.QUEUED, link.send(connectionId, buffer, 0, error.limit()));
            return;
        }
        StatusReplyEncoder reply = new StatusReplyEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        reply.correlationId(ReplySplitter.correlationId(request, offset)).leaderId(2);
        reply.noSpace((short) (hasNoSpace ? 1 : 0)).corrupt((short) (isCorrupt ? 1 : 0));
        reply.problem(problem).problemLine(problem == MemberProblem.NONE ? 0 : 2);
        reply.lostWritesLine(awaitsLostWrites ? 3 : 0);
        reply.serverVersion("").storageVersion("").errors(errors);
        assertEquals(SendResult.QUEUED, link.send(connectionId, buffer, 0, reply.limit()));
    }

    @Override
    public void onConnected(long connectionId) {}

    @Override
    public void onDisconnected(long connectionId) {}
}
