package io.stele.transport.server.limit;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the number of requests in progress after a {@linkplain LoadShedder shedding}: a gRPC connection's writes, or
 * an account's long reads. Uploads and long reads share their resource instead of taking turns, so none is finished in
 * time if there are too many. And a write that is refused here has not been decoded, which would take the others' time.
 *
 * <p>The limit begins at a part of what the shedding has left, and grows as requests are finished. It applies only to
 * callers that are no more patient than the late one. It refuses only while the oldest of their requests has had to
 * wait, so an idle member serves every burst. It ends when it has refused nothing for a whole timeout.
 *
 * <p>One thread owns an instance.
 */
public final class ConcurrencyLimit {
    /**
     * The limit has one place for this many requests that the shedding has left, or that were finished since. So it
     * falls quickly and rises slowly, as TCP's window does, and most of the requests that it admits are served.
     */
    private static final int REQUESTS_PER_PLACE = 4;

    /** A request whose caller has a deadline. */
    public interface Request {
        /** How much longer the caller waits. */
        long remainingNs(long nowNs);

        /** The whole time that the caller waits. */
        long callerTimeoutNs();

        /** The request counts no longer. Its owner fails it as overloaded, unless it may have had an effect. */
        void refuse();
    }

    private final Set<Request> requests = new LinkedHashSet<>(0);

    /** Those of the requests that the limit applies to, the oldest first. */
    private final Set<Request> limited = new LinkedHashSet<>(0);

    private final LoadShedder shedder = new LoadShedder();

    /** The longest timeout that the limit applies to; 0 without a limit. */
    private long limitedTimeoutNs;

    private long refusedNs;
    private long earnedCount;

    /** Whether the limit is due to misses at the shared resource, and not to a later queue. */
    private boolean isForResource;

    /** Counts the request, or refuses it. */
    public void add(Request request, long nowNs) {
        if (limitedTimeoutNs != 0 && nowNs - refusedNs > limitedTimeoutNs) {
            limitedTimeoutNs = 0;
            limited.clear();
        }
        requests.add(request);
        if (isLimited(request)) {
            limited.add(request);
            if (limited.size() > placeCount() && hasWaited(limited.iterator().next(), nowNs)) {
                refuse(request, nowNs);
                refuseExcess(nowNs);
            }
        }
    }

    private boolean hasWaited(Request request, long nowNs) {
        return request.callerTimeoutNs() - request.remainingNs(nowNs) > limitedTimeoutNs / LoadShedder.TOLERANCE;
    }

    private boolean isLimited(Request request) {
        return request.callerTimeoutNs() <= limitedTimeoutNs;
    }

    /**
     * The request no longer needs the shared resource, so a limit for that resource stops counting it. Otherwise a slow
     * commit would pass for a wait, and the limit would go on refusing long after the resource has recovered.
     */
    public void onLeftResource(Request request) {
        if (isForResource && limitedTimeoutNs != 0) {
            onFinished(request);
        }
    }

    /** The request has ended. This and the next two methods ignore a request that does not count. */
    public void onFinished(Request request) {
        earnedCount += remove(request) ? 1 : 0;
    }

    /** The request has ended unfinished, while it waited for the shared resource. Returns whether that sheds others. */
    public boolean onMissed(Request request, long nowNs) {
        boolean sheds =
                remove(request) && shedder.onMissed(request.callerTimeoutNs(), request.remainingNs(nowNs), nowNs);
        if (sheds) {
            isForResource = true;
            limitAfter(request, nowNs);
        }
        return sheds;
    }

    /** A later queue has shed the request. */
    public void onShed(Request request, long nowNs) {
        if (remove(request)) {
            shedder.shed(request.callerTimeoutNs(), nowNs);
            isForResource = false;
            limitAfter(request, nowNs);
        }
    }

    private void limitAfter(Request late, long nowNs) {
        limitedTimeoutNs = late.callerTimeoutNs() + late.callerTimeoutNs() / LoadShedder.TOLERANCE;
        refusedNs = nowNs;
        limited.clear();
        for (Request each : List.copyOf(requests)) {
            if (isLimited(each) && isShed(each, nowNs)) {
                refuse(each, nowNs);
            } else if (isLimited(each)) {
                limited.add(each);
            }
        }
        earnedCount = limited.size();
        refuseExcess(nowNs);
    }

    private void refuseExcess(long nowNs) {
        if (limited.size() > placeCount()) {
            limited.stream().skip(placeCount()).toList().forEach(each -> refuse(each, nowNs));
        }
    }

    private void refuse(Request request, long nowNs) {
        remove(request);
        refusedNs = nowNs;
        request.refuse();
    }

    private boolean isShed(Request request, long nowNs) {
        return shedder.hasShed(request.callerTimeoutNs(), request.remainingNs(nowNs), nowNs);
    }

    private long placeCount() {
        return earnedCount / REQUESTS_PER_PLACE + 1;
    }

    private boolean remove(Request request) {
        limited.remove(request);
        return requests.remove(request);
    }
}
