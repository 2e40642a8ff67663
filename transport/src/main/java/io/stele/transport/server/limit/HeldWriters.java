package io.stele.transport.server.limit;

import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AccessCheckRequestDecoder;
import io.stele.protocol.codec.AuthenticateRequestDecoder;
import io.stele.protocol.codec.CancelRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.protocol.codec.SelectWatchRequestDecoder;
import io.stele.protocol.codec.StatusRequestDecoder;
import io.stele.protocol.codec.WatchCancelRequestDecoder;
import io.stele.protocol.codec.WatchCreateRequestDecoder;
import io.stele.protocol.codec.WatchProgressRequestDecoder;
import io.stele.transport.server.port.Caller;
import java.util.Set;
import org.agrona.DirectBuffer;

/**
 * The clients whose writes the node does not take now, because too many of theirs wait already. The link knows no
 * users, so they are named by what it sees of them. Immutable.
 */
public final class HeldWriters {
    public static final HeldWriters NONE = new HeldWriters(Set.of(), Set.of());
    public static final HeldWriters ALL = new HeldWriters(Set.of(), Set.of(), true);

    private final Set<String> credentials;
    private final Set<String> hosts;
    private final boolean isAll;

    /** The {@linkplain Caller#credentials credentials} of users, and the {@linkplain Caller#host hosts} of others. */
    public HeldWriters(Set<String> credentials, Set<String> hosts) {
        this(credentials, hosts, false);
    }

    private HeldWriters(Set<String> credentials, Set<String> hosts, boolean isAll) {
        this.credentials = Set.copyOf(credentials);
        this.hosts = Set.copyOf(hosts);
        this.isAll = isAll;
    }

    /** Whether a request counts as a write. All do, but plain reads, watches, logins, keep-alives and probes. */
    public static boolean isWrite(Caller sender, DirectBuffer request, int offset) {
        return switch (RequestFrame.templateId(request, offset)) {
            case RangeRequestDecoder.TEMPLATE_ID,
                    SelectRequestDecoder.TEMPLATE_ID,
                    StatusRequestDecoder.TEMPLATE_ID,
                    CancelRequestDecoder.TEMPLATE_ID,
                    WatchCreateRequestDecoder.TEMPLATE_ID,
                    SelectWatchRequestDecoder.TEMPLATE_ID,
                    WatchCancelRequestDecoder.TEMPLATE_ID,
                    WatchProgressRequestDecoder.TEMPLATE_ID,
                    AuthenticateRequestDecoder.TEMPLATE_ID,
                    AccessCheckRequestDecoder.TEMPLATE_ID -> false;
            default -> !sender.isUrgent(request, offset);
        };
    }

    public boolean isSameAs(HeldWriters other) {
        return isAll == other.isAll && credentials.equals(other.credentials) && hosts.equals(other.hosts);
    }

    /** Whether the request has to wait with its sender. */
    public boolean holdsBack(Caller sender, DirectBuffer request, int offset) {
        boolean isHeld = isAll
                || (!credentials.isEmpty() && credentials.contains(sender.credentials()))
                || (!hosts.isEmpty() && hosts.contains(sender.host()));
        return isHeld && isWrite(sender, request, offset);
    }
}
