package io.stele.client;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;

/**
 * Chooses the members that serve and confirm reads. A wrong choice costs a retry, and never affects a result. Guarded
 * by the {@link ReadRouter}'s lock.
 */
final class ReadMembers {
    /** A member is near if its round trip is at most twice the shortest, plus this allowance for waking threads. */
    private static final long NEAR_NS = TimeUnit.MICROSECONDS.toNanos(250);

    /** Equal members take turns of this many reads, so that a sequential caller finds its member awake. */
    private static final int TURN_LENGTH = 64;

    private final List<ReadMember> all = new ArrayList<>();
    private final LongArrayList voterIds = new LongArrayList();

    /** The member of the connection that follows the leader; null if it cannot be probed. */
    private ReadMember leader;

    private long readCount;

    List<ReadMember> all() {
        return all;
    }

    ReadMember leader() {
        return leader;
    }

    /** Earlier answers were compared with another leader's, so they no longer count. */
    void leader(ReadMember member) {
        all.remove(leader);
        all.forEach(ReadMember::onUnconfirmed);
        voterIds.clear();
        leader = member;
        if (member != null) {
            all.add(member);
        }
    }

    void add(ReadMember member) {
        all.add(member);
    }

    void remove(MemberConnection connection) {
        all.removeIf(member -> member.connection == connection);
    }

    /** Clients start at different members. */
    void startAt(long turn) {
        readCount = turn * TURN_LENGTH;
    }

    void onVoters(DirectBuffer voters) {
        voterIds.clear();
        for (int offset = 0; offset < voters.capacity(); offset += Long.BYTES) {
            voterIds.addLong(voters.getLong(offset, LITTLE_ENDIAN));
        }
    }

    /** Whether the healthy members can serve such a read, without the leader's own confirmation round. */
    boolean canServe(boolean isSerializable) {
        if (all.size() < 2 || leader == null || !leader.isHealthy()) {
            return false;
        }
        return isSerializable || isQuorum(all);
    }

    /** Of the near members that are current, the one with the least to do. Requires {@link #canServe}. */
    ReadMember chooseReader(boolean isSerializable, int count) {
        long shortestNs = leader.roundTripNs();
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).canRead(isSerializable)) {
                shortestNs = Math.min(shortestNs, all.get(i).roundTripNs());
            }
        }
        ReadMember best = null;
        for (int i = 0; i < all.size(); i++) {
            ReadMember member = inTurn(i);
            if ((member == leader || member.canRead(isSerializable))
                    && isNear(member, shortestNs)
                    && (best == null || member.dueReadCount < best.dueReadCount)) {
                best = member;
            }
        }
        readCount += Math.min(count, TURN_LENGTH);
        return best;
    }

    /** Adds the leader, the reader, and near voters until they are a quorum. Requires {@link #canServe}. */
    void chooseProbed(ReadMember reader, List<ReadMember> probed) {
        probed.add(leader); // first, which gives the reader more time to learn its commit index
        if (reader != leader) {
            probed.add(reader);
        }
        while (!isQuorum(probed)) {
            ReadMember best = null;
            for (int i = 0; i < all.size(); i++) {
                ReadMember member = inTurn(i);
                if (isHealthyVoter(member)
                        && !probed.contains(member)
                        && (best == null || !isNear(best, member.roundTripNs()))) {
                    best = member;
                }
            }
            probed.add(best);
        }
    }

    private ReadMember inTurn(int distance) {
        return all.get((int) ((readCount / TURN_LENGTH + distance) % all.size()));
    }

    private static boolean isNear(ReadMember member, long shortestNs) {
        return member.roundTripNs() <= 2 * shortestNs + NEAR_NS;
    }

    private boolean isQuorum(List<ReadMember> members) {
        int count = 0;
        for (int i = 0; i < members.size(); i++) {
            count += isHealthyVoter(members.get(i)) ? 1 : 0;
        }
        return count > voterIds.size() / 2;
    }

    private boolean isHealthyVoter(ReadMember member) {
        return member.isHealthy() && voterIds.containsLong(member.id);
    }
}
