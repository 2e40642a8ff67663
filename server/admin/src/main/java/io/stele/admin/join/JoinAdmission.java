package io.stele.admin.join;

import io.stele.admin.host.JoinRefusedException;
import io.stele.admin.host.JoinRole;
import io.stele.admin.host.MemberLists;
import io.stele.admin.host.Members;
import io.stele.admin.host.TokenStore;
import io.stele.machine.record.MemberRecord;
import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Turns a token into one member. The token is claimed durably before the membership changes, and every step may be
 * repeated by the host that has claimed it. So a crash or a lost reply never admits a second host, or the same one
 * twice.
 *
 * <p>A host fetches the cluster's files before its admission, because its test start needs them. That binds the token
 * to it, so that a token gives no keys to a second host.
 */
final class JoinAdmission {
    /**
     * A host that wants to join.
     *
     * @param isNameFixed whether the operator chose the name; otherwise it is made unique
     * @param isReplica whether the operator asks for a replica
     * @param wasReplica whether the host's last member was one
     */
    record Applicant(
            String secret,
            String hostId,
            String name,
            boolean isNameFixed,
            ListenUrl peerUrl,
            boolean isReplica,
            boolean wasReplica) {
        @Override
        public String toString() {
            return name + " at " + peerUrl;
        }
    }

    /**
     * What a join would do.
     *
     * @param others the members that stay beside the new one
     * @param added the new member, if it is listed already
     */
    record Plan(
            TokenStore.Entry token,
            JoinRole role,
            String name,
            List<MemberRecord> others,
            MemberRecord added,
            long replacedId) {}

    private final TokenStore tokens;
    private final Members members;

    JoinAdmission(TokenStore tokens, Members members) {
        this.tokens = tokens;
        this.members = members;
    }

    /** Changes nothing. */
    Plan plan(Applicant host, Instant now) throws IOException {
        TokenStore.Entry token = tokens.check(host.secret(), host.hostId(), now);
        if (!token.peerUrl().isEmpty() && !token.peerUrl().equals(host.peerUrl().toString())) {
            throw TokenStore.used(token);
        }
        List<MemberRecord> others = new ArrayList<>(members.list());
        JoinRole role = role(token, host, others);
        if (role.isReplica()
                && others.stream().anyMatch(each -> each.memberId() == token.replacedId() && !each.isReplica())) {
            throw new JoinRefusedException(
                    "this token replaces a member that is no replica; leave out --replica, or run 'stele token'");
        }
        boolean replaces = others.removeIf(member -> member.memberId() == token.replacedId());
        MemberRecord added = MemberLists.at(others, host.peerUrl());
        if (token.memberId() != 0
                && (added == null
                        || added.memberId() != token.memberId()
                        || !added.name().isEmpty())) {
            throw TokenStore.used(token);
        }
        // A listed member that has never started is left from an abandoned join, and this host replaces it.
        if (added != null && (replaces || !added.name().isEmpty())) {
            String name = added.name().isEmpty() ? Long.toHexString(added.memberId()) : added.name();
            throw new JoinRefusedException("member " + name + " already has the address " + host.peerUrl()
                    + "; to take its place, get a token with 'stele replace " + name + "' on another member");
        }
        if (added != null && added.isReplica() != role.isReplica()) {
            throw new JoinRefusedException(
                    "an unfinished join has added this address " + (added.isReplica() ? "with" : "without")
                            + " --replica; repeat it, or first run 'stelectl member remove "
                            + Long.toHexString(added.memberId()) + "'");
        }
        if (token.replacedId() != 0 && !replaces && added == null) {
            throw new JoinRefusedException(
                    "the member that this token replaces has already left the cluster; to add this host,"
                            + " get a token with 'stele token'");
        }
        others.remove(added);
        return new Plan(token, role, name(host, others), others, added, replaces ? token.replacedId() : 0);
    }

    /** A host can ask for less than its token allows, and never for more. A replacement keeps the member's role. */
    private static JoinRole role(TokenStore.Entry token, Applicant host, List<MemberRecord> listed) {
        if (token.role() != JoinRole.VOTER) {
            return token.role();
        }
        MemberRecord predecessor = listed.stream()
                .filter(member -> member.memberId() == token.replacedId())
                .findAny()
                .orElse(MemberLists.at(listed, host.peerUrl())); // the replacement has been made already
        boolean staysReplica =
                token.replacedId() == 0 ? host.wasReplica() : predecessor != null && predecessor.isReplica();
        return host.isReplica() || staysReplica ? JoinRole.REPLICA : JoinRole.VOTER;
    }

    /** From now on, the token serves only this host. It may still correct its address until it asks for admission. */
    synchronized Plan claim(Applicant host, Instant now) throws IOException {
        return claim(host, now, false);
    }

    private Plan claim(Applicant host, Instant now, boolean fixesAddress) throws IOException {
        Plan plan = plan(host, now);
        if (host.hostId().isEmpty()) {
            throw new JoinRefusedException("the request has no host ID");
        }
        String url = fixesAddress ? host.peerUrl().toString() : plan.token().peerUrl();
        TokenStore.Entry claimed = plan.token().claimedBy(host.hostId(), plan.name(), url);
        if (!claimed.equals(plan.token())) {
            tokens.save(claimed);
        }
        return plan;
    }

    synchronized Plan admit(Applicant host, Instant now) throws IOException {
        Plan plan = claim(host, now, true);
        if (plan.added() == null && plan.role().isReplica() && plan.replacedId() == 0) {
            members.addReplica(host.peerUrl());
        } else if (plan.added() == null) {
            members.add(host.peerUrl(), plan.replacedId());
        }
        Plan done = plan(host, now);
        if (done.added() == null) {
            throw new JoinRefusedException("the new member was removed at once; run the command again");
        }
        tokens.save(done.token().admitted(done.added().memberId()));
        return done;
    }

    /** A member publishes its name only when it starts, so the tokens have the names of those that are joining. */
    private String name(Applicant host, List<MemberRecord> others) throws IOException {
        Set<String> taken = new HashSet<>();
        List<TokenStore.Entry> entries = tokens.all();
        for (MemberRecord other : others) {
            taken.add(other.name());
            entries.stream()
                    .filter(entry -> other.name().isEmpty() && other.peerUrls().contains(entry.peerUrl()))
                    .forEach(entry -> taken.add(entry.name()));
        }
        if (host.isNameFixed() && taken.contains(host.name())) {
            throw new JoinRefusedException("the cluster already has a member named " + host.name()
                    + "; choose another --name, or get a token with 'stele replace " + host.name() + "'");
        }
        String name = host.name();
        for (int number = 2; taken.contains(name); number++) {
            name = host.name() + "-" + number;
        }
        return name;
    }
}
