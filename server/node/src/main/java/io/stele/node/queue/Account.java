package io.stele.node.queue;

import io.stele.node.watch.WatchQuota;
import io.stele.settings.UserLimits;
import io.stele.settings.UserLimits.Limit;
import io.stele.transport.server.limit.ConcurrencyLimit;
import io.stele.transport.server.limit.LoadShedder;
import java.util.concurrent.TimeUnit;

/** One user, client address or forwarding member: what it has used, and how far it is within its limits. */
public final class Account {
    /** The fixed cost of a request: to receive, check, log and answer it. */
    private static final long REQUEST_NS = 3_000;

    /** The requests whose execution time is averaged, so that one pause of the process costs an account little. */
    private static final int AVERAGED_COUNT = 8;

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    /** What an account stands for. */
    enum Kind {
        USER,
        ADDRESS,
        MEMBER
    }

    final String name;
    final Usage usage = new Usage();

    private final Kind kind;
    private final WatchQuota watches = new WatchQuota();
    private final LoadShedder shedder = new LoadShedder();
    private final ConcurrencyLimit longReads = new ConcurrencyLimit();
    private UserLimits limits = UserLimits.NONE;
    private Limit limit = Limit.NONE;
    /** The times up to which the requests and the bytes read so far use the allowance. */
    private long requestsPaidNs;

    private long bytesPaidNs;
    private long meanExecutionNs;
    private int lineCount;

    Account(Kind kind, String name) {
        this.kind = kind;
        this.name = name;
    }

    /** Estimated node time. A byte costs about a nanosecond in copies, checksums and system calls. */
    static long cost(long requestCount, long byteCount, long executionNs) {
        return requestCount * REQUEST_NS + byteCount + executionNs;
    }

    /** Likewise for its next request, which takes as long to execute as its last ones. */
    public long costNs(int requestLength) {
        return cost(1, requestLength, meanExecutionNs);
    }

    public void onExecuted(long durationNs, int replyLength) {
        meanExecutionNs += (cost(0, replyLength, durationNs) - meanExecutionNs) / AVERAGED_COUNT;
    }

    /** Decides which of its waiting requests are refused. Each account has its own wait, and so its own overload. */
    public LoadShedder shedder() {
        return shedder;
    }

    public ConcurrencyLimit longReads() {
        return longReads;
    }

    /** It has got a line of waiting requests, with 1, or has lost one, with -1. */
    public void countLine(int change) {
        lineCount += change;
    }

    /** If so, it must not be evicted. Its successor's requests could overtake those that wait, or exceed its quota. */
    boolean isInUse() {
        return lineCount > 0 || watches.count() > 0;
    }

    public String name() {
        return name;
    }

    public boolean isUser() {
        return kind == Kind.USER;
    }

    public WatchQuota watches() {
        return watches;
    }

    /** Whether it has a limit on requests or on bytes read. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isLimited(UserLimits current, long nowNs) {
        if (current != limits) {
            adopt(current, nowNs);
        }
        return limit.requestsPerSecond() != Limit.UNLIMITED || limit.readBytesPerSecond() != Limit.UNLIMITED;
    }

    /** Counts a request against the limits; false if it is over them. A burst may use the allowance of one second. */
    public boolean admits(UserLimits current, boolean isRead, long nowNs) {
        if (!isLimited(current, nowNs)) {
            return true;
        }
        if (isRead && readDelayNs(nowNs) > 0) {
            return false;
        }
        if (limit.requestsPerSecond() == Limit.UNLIMITED) {
            return true;
        }
        long paidNs = paid(requestsPaidNs, nowNs) + SECOND_NS / limit.requestsPerSecond();
        if (paidNs - nowNs > 0) {
            return false;
        }
        requestsPaidNs = paidNs;
        return true;
    }

    /** The length of a reply is known only afterwards, so a client can be in debt. */
    public void onRead(int length, long nowNs) {
        if (limit.readBytesPerSecond() != Limit.UNLIMITED) {
            bytesPaidNs = paid(bytesPaidNs, nowNs) + length * SECOND_NS / limit.readBytesPerSecond();
        }
    }

    /** Positive while the client has read more than it may. */
    public long readDelayNs(long nowNs) {
        return limit.readBytesPerSecond() == Limit.UNLIMITED ? 0 : bytesPaidNs - nowNs;
    }

    private static long paid(long paidNs, long nowNs) {
        return nowNs + Math.max(paidNs - nowNs, -SECOND_NS);
    }

    private void adopt(UserLimits current, long nowNs) {
        limits = current;
        Limit next = kind == Kind.USER ? current.ofUser(name) : current.ofAddress(name);
        if (!next.equals(limit)) {
            limit = next;
            requestsPaidNs = nowNs - SECOND_NS;
            bytesPaidNs = nowNs - SECOND_NS;
            watches.limit(limit.watches());
        }
    }
}
