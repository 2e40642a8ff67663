package io.stele.admin.host;

import io.stele.machine.record.MemberRecord;
import io.stele.server.inquiry.AdminConnection;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.PeerUrls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Takes a host's member out of its cluster, whether it runs or not. */
public final class Departure {
    private static final String FORCE = "; to reset this host without leaving the cluster, add --force";

    private Departure() {}

    /** False if the member is the only one, or is no longer listed. Throws unless a quorum confirms the outcome. */
    public static boolean leave(Host host) throws IOException {
        List<InitialMember> known = host.members();
        List<String> failures = new ArrayList<>();
        for (InitialMember other : known.subList(1, known.size())) {
            AdminConnection.MemberList list;
            try {
                list = MemberLists.ask(host, other.peerUrls().get(0), true);
            } catch (IOException e) {
                failures.add(other.name() + ": " + AdminConnection.describe(e));
                continue;
            }
            return remove(
                    host,
                    list.members(),
                    MemberLists.at(list.members(), other.peerUrls().get(0)));
        }
        if (!failures.isEmpty()) {
            throw new IOException("no other member has a quorum (" + String.join("; ", failures) + ")" + FORCE);
        }
        return false;
    }

    private static boolean remove(Host host, List<MemberRecord> members, MemberRecord other) throws IOException {
        MemberRecord own = MemberLists.self(host, members);
        if (own == null) {
            return false;
        }
        ListenUrl listed = MemberLists.url(own);
        if ((!host.isRunning() || !PeerUrls.contains(List.of(host.peerUrl()), listed))
                && (host.hasCa() || host.isKeyless())
                && PathCheck.isOpen(listed)) {
            throw new IOException("the member runs at " + listed + ", so this host may be a copy" + FORCE);
        }
        if (host.isKeyless()) {
            new KeylessClient(host).leave();
            return true;
        }
        Optional<String> url = Stream.ofNullable(other)
                .flatMap(member -> member.clientUrls().stream())
                .filter(each -> each.startsWith("https://"))
                .findFirst();
        if (!host.hasCa() || url.isEmpty()) {
            throw new IOException("this host cannot act as root in the cluster; run 'stelectl member remove "
                    + Long.toHexString(own.memberId()) + "', and then this command again");
        }
        if (members.stream()
                .allMatch(
                        member -> member.equals(own) || isKeyless(host, MemberLists.url(member), member.isReplica()))) {
            throw new IOException("no other member has the CA's key, so none could renew its certificate; join a voter"
                    + " or a standby first");
        }
        new LocalAdmin(host, other.name(), ListenUrl.parse("client URL", url.get())).remove(own.memberId());
        return true;
    }

    /** Whether the member at this peer URL lacks the CA's key. */
    static boolean isKeyless(Host host, ListenUrl peerUrl, boolean isReplica) {
        try (JoinConnection connection = JoinConnection.openAsMember(Host.joinUrl(peerUrl), host.directory())) {
            return connection.isWithKeyless();
        } catch (IOException e) {
            return isReplica; // a silent voter has the key, unless it was promoted
        }
    }
}
