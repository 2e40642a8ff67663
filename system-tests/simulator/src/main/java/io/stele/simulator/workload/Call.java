package io.stele.simulator.workload;

import io.stele.protocol.codec.CloseSessionRequestDecoder;
import io.stele.protocol.codec.CompactRequestDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.IndexCreateRequestDecoder;
import io.stele.protocol.codec.IndexDropRequestDecoder;
import io.stele.protocol.codec.LeaseGrantRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.OpenSessionRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.message.Messages;
import java.util.ArrayList;
import java.util.List;

/** One request and its outcome. Correlation IDs are unique in a run. */
public final class Call {
    /** What the client knows of a call. */
    public enum Outcome {
        WAITING,
        ANSWERED,
        /** The connection or the node ended first. The request was applied completely or not at all. */
        UNKNOWN
    }

    public final long correlationId;
    public final byte[] request;
    public final int templateId;

    public Identity identity = Identity.ROOT;

    /** A description for the trace. */
    public final String text;

    /** Last log index that was applied when the call was made; -1 before it was. */
    public long invokedAtIndex = -1;

    /** The newest revision then. */
    public long invokedAtRevision;

    /** In a cluster: the revision of the newest write that had been acknowledged then. */
    public long acknowledgedRevisionThen;

    /** Whether the reply was queued on its connection, so that the time of its creation is unknown. */
    public boolean isLate;

    /** In a cluster: the member's applied index when it received the request, and when it began the reply. */
    public long memberAppliedThen;

    public long answeredAtIndex = -1;

    /** For a read with the flag {@code committed}: the entry that its result must include. */
    public long leastIndex;

    /** Whether its client has found such a read to be linearizable. */
    public boolean isConfirmed;

    /** In a cluster: the true times of the request and of its reply. */
    public long invokedNs;

    public long returnedNs;

    /** Whether the cluster was healthy, so that the request must succeed. */
    public boolean mustSucceed;

    /** Whether the key belongs to one client, which checks the results itself. */
    public boolean isOfOwnKey;

    public boolean wasRefused;

    /** Whether its log entry fails authorization, and so changes nothing. */
    public boolean isDenied;

    /** Whether the reply said that the request had no effect and never will. */
    public boolean hasNoEffect;

    /** Log index of the entry that the call became; 0 while there is none. */
    public long logIndex;

    public Outcome outcome = Outcome.WAITING;

    /** The reply's frames so far. */
    public final List<byte[]> frames = new ArrayList<>();

    /** The expected reply, set when the node sends its first frame. */
    public Object expected;

    public Call(long correlationId, byte[] request, String text) {
        this.correlationId = correlationId;
        this.request = request;
        this.text = text;
        templateId = Messages.templateId(request);
    }

    /** Whether it may become a log entry. This includes read-only transactions, which is harmless here. */
    public boolean mayWrite() {
        return switch (templateId) {
            case PutRequestDecoder.TEMPLATE_ID,
                    DeleteRangeRequestDecoder.TEMPLATE_ID,
                    TxnRequestDecoder.TEMPLATE_ID,
                    CompactRequestDecoder.TEMPLATE_ID,
                    LeaseGrantRequestDecoder.TEMPLATE_ID,
                    LeaseRevokeRequestDecoder.TEMPLATE_ID,
                    IndexCreateRequestDecoder.TEMPLATE_ID,
                    IndexDropRequestDecoder.TEMPLATE_ID,
                    OpenSessionRequestDecoder.TEMPLATE_ID,
                    CloseSessionRequestDecoder.TEMPLATE_ID -> true;
            default -> false;
        };
    }

    /** The error with which the reply begins; null if there is none. */
    public String error() {
        return CanonicalReply.errorText(frames.get(0));
    }

    @Override
    public String toString() {
        return "#" + correlationId + " " + text
                + (identity.equals(Identity.ROOT)
                        ? ""
                        : " as '" + identity.user() + (identity.hasToken() ? "' by token" : "'"));
    }
}
