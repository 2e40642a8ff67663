package io.stele.node.write;

import io.stele.node.queue.Account;
import io.stele.node.queue.Envelope;
import io.stele.transport.server.limit.HeldWriters;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.collections.Object2IntHashMap;

/**
 * The bytes that each account of this member's clients has among the {@link HeldRequests}. It decides whose writes the
 * link holds back: <b>those of an account that has more waiting than is still free</b>.
 *
 * <p>The link still delivers what it has taken, which may be as much again. So an account gets less here than a
 * {@code Budget} would give it, and the bound on the memory is twice what is shared. Only many accounts, or many tokens
 * of one user, reach that bound together. Then all writes wait.
 */
final class Backlogs {
    private static final long SHARED_BYTES = HeldRequests.BYTES_MAX;
    static final long BYTES_MAX = 2 * SHARED_BYTES;

    private static final class Backlog {
        /** How many requests wait for each token or certificate of a user; empty for an address. */
        private final Object2IntHashMap<String> credentials = new Object2IntHashMap<>(0);

        private long bytes;
        private boolean isHeld;
    }

    private final Consumer<HeldWriters> link;

    /** No backlog is empty. */
    private final IdentityHashMap<Account, Backlog> byAccount = new IdentityHashMap<>();

    private long bytes;
    private int heldCount;
    private boolean areAllHeld;

    /** Whether the held writers may differ from those that the link knows. */
    private boolean hasChanged;

    private HeldWriters published = HeldWriters.NONE;

    Backlogs(Consumer<HeldWriters> link) {
        this.link = link;
    }

    /** A request begins to wait, with the sign 1, or has stopped waiting, with -1. */
    void count(Envelope request, int sign) {
        bytes += (long) sign * request.footprint();
        Account account = request.account();
        if (account == null) {
            return;
        }
        Backlog backlog = byAccount.computeIfAbsent(account, absent -> new Backlog());
        backlog.bytes += (long) sign * request.footprint();
        if (backlog.bytes == 0) {
            hold(byAccount.remove(account), false);
        } else if (account.isUser()) {
            String credentials = request.caller().credentials();
            int before = backlog.credentials.getValue(credentials);
            hasChanged |= backlog.isHeld && before == 0;
            if (before + sign == 0) {
                backlog.credentials.removeKey(credentials);
            } else {
                backlog.credentials.put(credentials, before + sign);
            }
        }
    }

    /** Call it before each poll. Without {@code isBackPressured}, the requests that do not fit are refused instead. */
    void holdBackWriters(boolean isBackPressured) {
        boolean holdsAll = isBackPressured && bytes >= BYTES_MAX;
        hasChanged |= holdsAll != areAllHeld;
        areAllHeld = holdsAll;
        long freeBytes = SHARED_BYTES - bytes;
        if (heldCount > 0 || (isBackPressured && bytes > freeBytes)) {
            for (Backlog backlog : byAccount.values()) {
                hold(backlog, isBackPressured && backlog.bytes > freeBytes);
            }
        }
        if (hasChanged) {
            hasChanged = false;
            publish(areAllHeld ? HeldWriters.ALL : heldWriters());
        }
    }

    /** A request that is retried in vain leaves and returns. That must not wake the link, which would wake the node. */
    private void publish(HeldWriters writers) {
        if (!writers.isSameAs(published)) {
            published = writers;
            link.accept(writers);
        }
    }

    private void hold(Backlog backlog, boolean isHeld) {
        if (backlog.isHeld != isHeld) {
            backlog.isHeld = isHeld;
            heldCount += isHeld ? 1 : -1;
            hasChanged = true;
        }
    }

    private HeldWriters heldWriters() {
        Set<String> credentials = new HashSet<>();
        Set<String> hosts = new HashSet<>();
        byAccount.forEach((account, backlog) -> {
            if (backlog.isHeld && account.isUser()) {
                credentials.addAll(backlog.credentials.keySet());
            } else if (backlog.isHeld) {
                hosts.add(account.name());
            }
        });
        return new HeldWriters(credentials, hosts);
    }
}
