package io.stele.server.host;

import io.stele.machine.record.MemberRecord;
import io.stele.server.config.InitialMember;
import io.stele.server.config.ListenUrl;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Converts member lists to the form of {@code --initial-cluster}, in which each member has a name of its own. */
final class MemberLists {
    private MemberLists() {}

    /** {@code self} first. A member that has not started, or whose name does not fit the form, is named by its ID. */
    static List<InitialMember> of(InitialMember self, List<MemberRecord> members) {
        Map<String, InitialMember> named = new LinkedHashMap<>(Map.of(self.name(), self));
        for (MemberRecord member : members) {
            List<ListenUrl> urls = List.of(url(member));
            if (!urls.equals(self.peerUrls())) {
                boolean isUsable = member.name().matches("[^,=\\s]+") && !named.containsKey(member.name());
                String name = isUsable ? member.name() : Long.toHexString(member.memberId());
                named.put(name, new InitialMember(name, urls));
            }
        }
        return List.copyOf(named.values());
    }

    static ListenUrl url(MemberRecord member) {
        return ListenUrl.parse("peer URL", member.peerUrls().get(0));
    }

    /** Null if no member has this peer URL. */
    static MemberRecord at(List<MemberRecord> members, ListenUrl url) {
        return members.stream()
                .filter(member -> member.peerUrls().contains(url.toString()))
                .findFirst()
                .orElse(null);
    }

    static String format(List<InitialMember> members) {
        return members.stream()
                .map(member -> member.name() + "=" + member.peerUrls().get(0))
                .collect(Collectors.joining(","));
    }
}
