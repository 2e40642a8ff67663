package io.stele.client.internal.dial;

import io.stele.client.Header;
import io.stele.client.Member;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.client.internal.settings.Endpoint;
import io.stele.transport.dial.Dialer;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The configured endpoints and, in cluster mode, those that the members advertise.
 *
 * <p>In cluster mode, each client ranks them in a random order of its own, which a change of the members does not
 * upset. The first voter is its <em>home</em>. So a fleet spreads evenly, and the clients of a lost member do so too.
 *
 * <p>A client that was given a read replica has its home among the given ones, and discovers only replicas. Any other
 * client discovers none.
 *
 * <p>A member list is ignored if one from a later term has been seen.
 */
public final class Endpoints {
    /** For this long after a failure, an endpoint is not chosen as the leader, even if members still name it. */
    private static final long RECENT_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int SUSPICIONS_MAX = 5;
    private static final long SUSPICION_DURATION_NS = TimeUnit.SECONDS.toNanos(2);

    /** The best come first. */
    private enum Tier {
        HOME,
        /** A replica that the client was not given, which may be at another site. */
        OTHER_REPLICA,
        VOTER_BESIDE_REPLICAS,
        /** An ordinary learner, or a member that was removed. */
        NOT_SERVING
    }

    private static final class Known {
        private final Endpoint endpoint;
        private final boolean isConfigured;
        private long memberId;
        private Tier tier = Tier.HOME;

        /** When its member was last listed. A load balancer still leads to replicas after one of them is removed. */
        private boolean wasReplica;

        private boolean hasFailed;
        private long failedNs;

        /** What the host name resolved to last; empty for an IP address or a socket. */
        private List<InetAddress> addresses = List.of();

        /** The addresses whose last connection failed, the oldest failure first. */
        private final Set<InetAddress> failedAddresses = new LinkedHashSet<>();

        Known(Endpoint endpoint, boolean isConfigured, long memberId) {
            this.endpoint = endpoint;
            this.isConfigured = isConfigured;
            this.memberId = memberId;
        }
    }

    private final List<Known> all = new ArrayList<>();
    private int suspicionCount;
    private long suspicionNs;
    private long clusterId;
    private long leaderId;
    private long term;
    private volatile boolean prefersReplicas;

    /** Null if no configured endpoint uses TLS. */
    private final Dialer.@Nullable Security tls;

    /** Whether requests go to the endpoints by rank, and not in the order in which they were configured. */
    private final boolean ranksForRequests;

    private final long seed;

    public Endpoints(ClientSettings settings, Dialer.@Nullable Security tls) {
        this.tls = tls;

        ranksForRequests = settings.isCluster() && !settings.alwaysFollowsLeader();
        seed = settings.scheduler.random(0, Long.MAX_VALUE);
        for (Endpoint endpoint : settings.endpoints) {
            all.add(new Known(endpoint, true, 0));
        }
    }

    private long rank(Object place) {
        return new SplittableRandom(seed + place.hashCode()).nextLong();
    }

    private List<Known> ranked() {
        return all.stream()
                .sorted(Comparator.comparing((Known known) -> known.tier)
                        .thenComparingLong(known -> rank(known.endpoint)))
                .toList();
    }

    /** Whether the client was given a read replica, so that being busy is no reason to go to the leader. */
    public boolean prefersReplicas() {
        return prefersReplicas;
    }

    public synchronized Endpoint home() {
        return ranked().get(0).endpoint;
    }

    /** Whether the endpoint is the home, or leads to the same member. */
    public synchronized boolean isHome(Endpoint endpoint) {
        Known home = ranked().get(0);
        Known known = find(endpoint);
        return home.endpoint.equals(endpoint)
                || (known != null && known.memberId != 0 && known.memberId == home.memberId);
    }

    public void dial(Connector connector, Endpoint endpoint, ConnectionHandler handler) {
        connector.open(endpoint, endpoint.isTls() ? tls : null, handler);
    }

    /** Of a name's addresses, returns one that has not failed, or else the one that failed longest ago. */
    public synchronized InetAddress choose(Endpoint endpoint, List<InetAddress> addresses) {
        Known known = find(endpoint);
        if (known == null) {
            return addresses.get(0);
        }
        known.addresses = addresses.stream().distinct().toList();
        known.failedAddresses.retainAll(addresses);
        return addresses.stream()
                .filter(address -> !known.failedAddresses.contains(address))
                .min(Comparator.comparingLong(address -> ranksForRequests ? rank(address) : 0))
                .orElseGet(() -> known.failedAddresses.iterator().next());
    }

    /** The address is null if the endpoint is not a resolved name. */
    public synchronized void addressFailed(Endpoint endpoint, @Nullable InetAddress address) {
        Known known = find(endpoint);
        if (known != null && address != null) {
            known.failedAddresses.remove(address);
            known.failedAddresses.add(address);
        }
    }

    public synchronized boolean hasUntriedAddress() {
        return all.stream().anyMatch(known -> !known.failedAddresses.containsAll(known.addresses));
    }

    /** The number of places to connect to. A name counts once for each of its addresses. */
    public synchronized int count() {
        int count = 0;
        for (Known known : all) {
            count += Math.max(1, known.addresses.size());
        }
        return count;
    }

    /**
     * The endpoint for requests: the leader if that is wanted and has not just failed, else the endpoint whose last
     * failure is oldest. Without ranks, {@code turn} counts the attempts of one connection slot, to rotate among
     * equals. Null if all are being dialled.
     */
    public synchronized @Nullable Endpoint next(int turn, boolean wantsLeader, List<Endpoint> dialled, long nowNs) {
        Endpoint leader = wantsLeader ? leader(nowNs) : null;
        if (leader != null && !dialled.contains(leader)) {
            return leader;
        }
        List<Known> order = ranksForRequests ? ranked() : all;
        Known best = null;
        for (int i = 0; i < order.size(); i++) {
            Known known = order.get(Math.floorMod((ranksForRequests ? 0 : turn) + i, order.size()));
            boolean isFree = Collections.frequency(dialled, known.endpoint) < Math.max(1, known.addresses.size());
            if (isFree && (best == null || isBetter(known, best))) {
                best = known;
            }
        }
        return best == null ? null : best.endpoint;
    }

    /**
     * The endpoint for watches: the next in rank after the one that they have lost, or for null the first. It skips
     * those that have failed the requests, unless the watches have tried in vain already.
     */
    public synchronized Endpoint forWatches(@Nullable Endpoint lost, boolean skipsFailed) {
        List<Known> order = ranked();
        Known left = find(lost);
        int first = left == null ? 0 : order.indexOf(left) + 1;
        for (int i = 0; skipsFailed && i < order.size(); i++) {
            Known known = order.get((first + i) % order.size());
            if (!known.hasFailed && !known.equals(left)) {
                return known.endpoint;
            }
        }
        return order.get(first % order.size()).endpoint;
    }

    private static boolean isBetter(Known known, Known than) {
        if (!known.hasFailed || !than.hasFailed) {
            return !known.hasFailed && than.hasFailed;
        }
        return known.failedNs - than.failedNs < 0;
    }

    /** The leader's endpoint, or null if it is unknown or has just failed. */
    public synchronized @Nullable Endpoint leader(long nowNs) {
        if (leaderId == 0) {
            return null;
        }
        for (Known known : all) {
            boolean hasJustFailed = known.hasFailed && nowNs - known.failedNs < RECENT_NS;
            if (known.memberId == leaderId && !hasJustFailed) {
                return known.endpoint;
            }
        }
        return null;
    }

    /** Each endpoint with the ID of its member, or 0 if that is unknown. The configured ones come first. */
    public synchronized Map<Endpoint, Long> memberIds() {
        Map<Endpoint, Long> ids = new LinkedHashMap<>();
        all.forEach(known -> ids.put(known.endpoint, known.memberId));
        return ids;
    }

    public synchronized boolean isLeader(long memberId) {
        return memberId == leaderId;
    }

    /**
     * Whether a discovered endpoint leads to another cluster. An advertised URL can name a different server from here:
     * a loopback address, or one that has since been reassigned.
     */
    public synchronized boolean isOtherCluster(Endpoint endpoint, long otherClusterId) {
        Known known = find(endpoint);
        boolean wasConfigured = known != null && known.isConfigured;
        return !wasConfigured && clusterId != 0 && clusterId != otherClusterId;
    }

    /** Records a successful handshake with the member at this endpoint. */
    public synchronized void connected(Endpoint endpoint, @Nullable InetAddress address, long memberId) {
        Known known = find(endpoint);
        if (known != null) {
            known.memberId = memberId;
            known.hasFailed = false;
            known.failedAddresses.remove(address);
        }
    }

    /** Records that the endpoint is unreachable or cannot serve requests. */
    public synchronized void failed(Endpoint endpoint, @Nullable InetAddress address, long nowNs) {
        addressFailed(endpoint, address);
        Known known = find(endpoint);
        if (known != null) {
            known.hasFailed = true;
            known.failedNs = nowNs;
        }
    }

    /** Records a failover from a silent server. It lengthens the timeout, so slow servers do not cause flapping. */
    public synchronized void onSuspicion(long nowNs) {
        suspicionCount = Math.min(suspicionCount(nowNs) + 1, SUSPICIONS_MAX);
        suspicionNs = nowNs;
    }

    /** How long a server may be silent. It doubles with repeated failovers, and decays without them. */
    public synchronized long silenceLimitNs(long minNs, long nowNs) {
        return minNs << Math.max(0, suspicionCount(nowNs) - 1);
    }

    private int suspicionCount(long nowNs) {
        return suspicionCount == 0
                ? 0
                : (int) Math.max(0, suspicionCount - (nowNs - suspicionNs) / SUSPICION_DURATION_NS);
    }

    /** The terms of a new timeline may be lower than those that were seen. */
    public synchronized void onRestore() {
        term = 0;
    }

    /** Updates the endpoints and the leader from a member list. */
    public synchronized void learn(List<Member> members, Set<Long> replicaIds, long newLeaderId, Header header) {
        boolean isSameCluster = header.clusterId() == clusterId;
        if (isSameCluster && header.raftTerm() < term) {
            return;
        }
        clusterId = header.clusterId();
        term = header.raftTerm();
        leaderId = newLeaderId;
        Map<Endpoint, Long> advertised = new LinkedHashMap<>();
        for (Member member : members) {
            for (String url : member.clientUrls()) {
                collectUsable(url, member.id(), advertised);
            }
        }
        for (Known known : all) {
            known.memberId = advertised.getOrDefault(known.endpoint, known.memberId);
            if (members.stream().anyMatch(member -> member.id() == known.memberId)) {
                known.wasReplica = replicaIds.contains(known.memberId);
            }
        }
        prefersReplicas =
                !replicaIds.isEmpty() && all.stream().anyMatch(known -> known.isConfigured && known.wasReplica);
        advertised.values().removeIf(memberId -> replicaIds.contains(memberId) != prefersReplicas);
        all.removeIf(known -> !known.isConfigured && !advertised.containsKey(known.endpoint));
        advertised.forEach(this::add);
        all.forEach(known -> known.tier = tierOf(known, members, replicaIds));
    }

    private Tier tierOf(Known known, List<Member> members, Set<Long> replicaIds) {
        if (replicaIds.contains(known.memberId)) {
            return known.isConfigured ? Tier.HOME : Tier.OTHER_REPLICA;
        }
        if (members.stream().anyMatch(member -> member.id() == known.memberId && !member.isLearner())) {
            return prefersReplicas ? Tier.VOTER_BESIDE_REPLICAS : Tier.HOME;
        }
        return known.memberId == 0 ? Tier.HOME : Tier.NOT_SERVING;
    }

    /** A TLS client never follows a plaintext URL, and a plaintext client has no settings for a TLS one. */
    private void collectUsable(String url, long memberId, Map<Endpoint, Long> advertised) {
        try {
            Endpoint endpoint = Endpoint.parse(url, false);
            if (!endpoint.isUnix() && endpoint.isTls() == (tls != null)) {
                advertised.put(endpoint, memberId);
            }
        } catch (IllegalArgumentException e) {
            // not a URL that this client can use
        }
    }

    /** Adds an advertised endpoint, unless the member is already reachable at a configured one. */
    private void add(Endpoint endpoint, long memberId) {
        if (find(endpoint) == null && all.stream().noneMatch(other -> other.memberId == memberId && !other.hasFailed)) {
            all.add(new Known(endpoint, false, memberId));
        }
    }

    private @Nullable Known find(@Nullable Endpoint endpoint) {
        for (Known known : all) {
            if (known.endpoint.equals(endpoint)) {
                return known;
            }
        }
        return null;
    }
}
