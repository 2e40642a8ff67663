package io.stele.simulator.cluster;

import io.stele.protocol.ApiError;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.cluster.check.EventHistory;
import io.stele.simulator.cluster.check.WatchCheck;
import io.stele.simulator.cluster.check.WatchFrame;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.message.Messages;
import io.stele.simulator.workload.RequestWriter;
import io.stele.simulator.workload.WatchSpec;
import io.stele.transport.server.sim.SimClient;

/**
 * Reads a member's whole history with one watch from the oldest revision, and checks the events. Starts again if the
 * member meets a damaged page and installs a snapshot.
 */
final class HistoryReader implements ConnectedClient {
    private static final long CORRELATION_ID = 1L << 58;
    private static final byte[] NO_END = {0};

    private final ClusterWorld world;
    private final SimMember member;
    private final EventHistory history;
    private SimClient connection;
    private WatchCheck check;

    HistoryReader(ClusterWorld world, SimMember member) {
        this.world = world;
        this.member = member;
        history = new EventHistory(world.answers.model());
    }

    /** Continues reading, and returns whether all events have arrived. */
    boolean isComplete() {
        if (connection == null && member.isUp() && !member.node().isFenced()) {
            begin();
        }
        return connection != null && check.isCaughtUp();
    }

    private void begin() {
        long oldest = Math.max(1, world.answers.model().compactRevision());
        WatchSpec all = WatchSpec.of(new byte[0], NO_END, oldest, true);
        check = new WatchCheck("history of " + member, all, history, world.coverage);
        connection = member.connect();
        member.connectedClients.add(this);
        member.send(connection, new RequestWriter().watch(all, 0, oldest).take(CORRELATION_ID));
    }

    /** Disconnects. */
    void end() {
        world.coverage.note(Sometimes.HISTORY_READ_WHOLE);
        leave();
    }

    private void leave() {
        connection.cut();
        lose();
    }

    @Override
    public void lose() {
        member.connectedClients.remove(this);
        connection = null;
    }

    @Override
    public SimClient connection() {
        return connection;
    }

    @Override
    public void onFrame(byte[] frame) {
        var machine = member.node().machine();
        WatchCheck.MemberRevisions memberRevisions =
                new WatchCheck.MemberRevisions(machine.revision(), machine.compactRevision());
        int templateId = Messages.templateId(frame);
        switch (templateId) {
            case WatchCreatedReplyDecoder.TEMPLATE_ID -> check.onCreated(machine.revision(), memberRevisions);
            case WatchEventsDecoder.TEMPLATE_ID -> check.onEvents(WatchFrame.read(frame), memberRevisions);
            default -> onEnd(templateId, frame);
        }
    }

    private void onEnd(int templateId, byte[] frame) {
        String error = CanonicalReply.errorText(frame);
        if (!member.rot.isDamaged()) {
            throw new Violation(
                    "history", member + " does not deliver it: " + (error == null ? "message " + templateId : error));
        }
        world.log(member + " does not deliver its history: " + (error == null ? ApiError.UNHEALTHY.text() : error));
        leave();
    }
}
