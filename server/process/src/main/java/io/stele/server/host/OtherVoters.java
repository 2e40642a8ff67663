package io.stele.server.host;

import io.stele.machine.record.MemberRecord;
import io.stele.server.config.InitialMember;
import io.stele.server.config.ListenUrl;
import io.stele.server.join.MemberConnection;
import io.stele.transport.PrintableText;
import io.stele.transport.tls.TlsException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The voters beside a host's member, as their peer ports show them now.
 *
 * @param voterCount of the whole cluster; 0 if no member has a quorum
 * @param serving those that have answered a linearizable request
 * @param silent the names of the rest
 */
record OtherVoters(int voterCount, List<MemberRecord> serving, List<String> silent) {
    private static final Logger LOG = LoggerFactory.getLogger(OtherVoters.class);

    static OtherVoters of(Host host) throws IOException {
        for (InitialMember known : host.members()) {
            MemberConnection.MemberList list = ask(host, known.peerUrls().get(0));
            if (list != null) {
                return of(host, list);
            }
        }
        return new OtherVoters(0, List.of(), List.of());
    }

    /** A cluster of one or two voters can never spare one, so it is enough that no other is missing. */
    boolean allowStop() {
        return silent.isEmpty() || haveQuorum();
    }

    boolean haveQuorum() {
        return serving.size() > voterCount / 2;
    }

    private static OtherVoters of(Host host, MemberConnection.MemberList list) throws IOException {
        MemberRecord self = MemberLists.self(host, list.members());
        Map<Boolean, List<MemberRecord>> byAnswer = list.members().stream()
                .filter(member -> !member.equals(self) && list.voterIds().contains(member.memberId()))
                .collect(Collectors.partitioningBy(member -> ask(host, MemberLists.url(member)) != null));
        return new OtherVoters(
                list.voterIds().size(),
                byAnswer.get(true),
                byAnswer.get(false).stream()
                        .map(member -> PrintableText.of(member.name()))
                        .toList());
    }

    /** Null unless a quorum confirms the list. */
    private static MemberConnection.MemberList ask(Host host, ListenUrl url) {
        try {
            return MemberLists.ask(host, url, true);
        } catch (IOException | TlsException e) {
            LOG.debug("no confirmed member list from {}: {}", url, e.toString());
            return null;
        }
    }
}
