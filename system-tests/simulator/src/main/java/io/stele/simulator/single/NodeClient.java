package io.stele.simulator.single;

import io.stele.simulator.Trace;
import io.stele.simulator.Violation;
import io.stele.simulator.check.ReplyCheck;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.workload.Call;
import io.stele.transport.server.sim.SimClient;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** One simulated client with its connection and unanswered calls. It survives reconnects and restarts. */
public final class NodeClient {
    private final int number;
    private final ReplyCheck answers;
    private final Trace trace;

    /** Unanswered calls, oldest first. */
    private final Map<Long, Call> waiting = new LinkedHashMap<>();

    private SimClient connection;
    private long callCount;

    public NodeClient(int number, ReplyCheck answers, Trace trace) {
        this.number = number;
        this.answers = answers;
        this.trace = trace;
    }

    public int number() {
        return number;
    }

    public void connect(SimClient client) {
        connection = client;
    }

    public int waitingCount() {
        return waiting.size();
    }

    /** Number of calls made, for drawing the next one. */
    public long nextCallNumber() {
        return callCount++;
    }

    public void send(Call call, long appliedIndex) {
        answers.onInvoked(call, appliedIndex);
        trace.fold(call.correlationId);
        if (trace.isRead()) {
            trace.log("client " + number + " sends " + call);
        }
        waiting.put(call.correlationId, call);
        connection.send(new UnsafeBuffer(call.request), 0, call.request.length);
    }

    /** Receives at most this many frames, and returns their number. */
    public int receive(int limit) {
        int count = 0;
        byte[] frame = limit > 0 && connection != null ? connection.receive() : null;
        while (frame != null) {
            count++;
            onFrame(frame);
            frame = count < limit ? connection.receive() : null;
        }
        return count;
    }

    private void onFrame(byte[] frame) {
        trace.fold(frame);
        Call call = waiting.get(CanonicalReply.correlationId(frame));
        if (call == null) {
            throw new Violation(
                    "answers",
                    "client " + number + " got a reply to " + CanonicalReply.correlationId(frame)
                            + ", which is not pending");
        }
        call.frames.add(frame);
        if (!CanonicalReply.isPartial(frame)) {
            waiting.remove(call.correlationId);
            if (trace.isRead()) {
                trace.log("client " + number + " has the reply to " + call);
            }
            answers.onAnswered(call);
        }
    }

    /** The connection or the node is gone. */
    public void lose() {
        for (Call call : waiting.values()) {
            call.outcome = Call.Outcome.UNKNOWN;
        }
        waiting.clear();
        connection = null;
    }

    /** Ends the connection from this side. */
    public void cut() {
        connection.cut();
        lose();
    }
}
