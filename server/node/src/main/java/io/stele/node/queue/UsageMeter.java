package io.stele.node.queue;

import io.stele.machine.auth.Principal;
import io.stele.machine.request.Permission;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.RouteRule;
import io.stele.machine.request.Trait;
import io.stele.protocol.Limit;
import io.stele.settings.UserLimits;
import io.stele.transport.server.port.Caller;
import java.util.function.Supplier;

/** Charges each request to its account, and enforces the rates that the operator has configured. */
public final class UsageMeter implements ReplyMeter {
    private final Accounts accounts;
    private final Billing billing;
    private final Responder responder;
    private final Supplier<UserLimits> limits;
    private long wakeNs;

    public UsageMeter(PeerConnections connections, Responder responder, Supplier<UserLimits> limits, long nowNs) {
        accounts = new Accounts(nowNs);
        this.responder = responder;
        this.limits = limits;
        billing = new Billing(accounts, connections);
        wakeNs = nowNs;
    }

    public Accounts accounts() {
        return accounts;
    }

    /** True if the authorized request may proceed; otherwise it has been refused. A resubmitted one counts once. */
    public boolean admit(Envelope request, long nowNs) {
        if (!Billing.isBilled(request) || request.account() != null) {
            return true;
        }
        RequestType type = request.type();
        Account account = billing.payer(request);
        boolean isLimited = request.origin() == Origin.CLIENT
                && (isRead(type) || type.routeRule() == RouteRule.PROPOSE || type.permission() == Permission.WATCH);
        if (isLimited && !account.admits(limits.get(), isRead(type), nowNs)) {
            responder.refuse(request, Limit.USER_RATE);
            return false;
        }
        return true;
    }

    /** Counts a caller's hits towards its usage. They were under no limit. */
    public void onHits(Caller caller, Principal principal, long count, long bytes, long executionNs) {
        billing.addHits(caller, principal, count, bytes, executionNs);
    }

    /** A refused request may have no type. */
    private static boolean isRead(RequestType type) {
        return type != null && type.has(Trait.RATED_AS_READ);
    }

    @Override
    public void onReply(Envelope request, long executionNs, int length, boolean isLast, long nowNs) {
        if (!Billing.isBilled(request)) {
            return;
        }
        billing.add(request, executionNs, length, isLast);
        if (executionNs > 0) {
            request.account().onExecuted(executionNs, length);
        }
        if (isRead(request.type())) {
            request.account().onRead(length, nowNs);
        }
    }

    /** Whether the next slice of a long read has to wait for its account's limit. */
    public boolean mustRest(Envelope read, long nowNs) {
        long delayNs = read.account() == null ? 0 : read.account().readDelayNs(nowNs);
        if (delayNs > 0 && (wakeNs - nowNs <= 0 || delayNs < wakeNs - nowNs)) {
            wakeNs = nowNs + delayNs;
        }
        return delayNs > 0;
    }

    /** Time until a rest ends; 0 if there is none. */
    public long delayNs(long nowNs) {
        return Math.max(0, wakeNs - nowNs);
    }
}
