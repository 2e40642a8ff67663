package io.stele.admin.host;

import io.stele.admin.files.FileAccess;
import io.stele.admin.lifecycle.StoredMember;
import io.stele.machine.record.MemberRecord;
import io.stele.server.inquiry.AdminConnection;
import io.stele.server.network.PeerNetwork;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.PeerUrls;
import io.stele.storage.file.StorageException;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerDialer;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds member lists, and converts them to the form of {@code --initial-cluster}, where each name is unique. */
public final class MemberLists {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLists.class);
    private static final int TIMEOUT_MS = 5_000;

    private MemberLists() {}

    /** Asks a peer port, which needs no user. */
    public static AdminConnection.MemberList ask(Host host, ListenUrl peerUrl, boolean linearizable)
            throws IOException {
        return ask(host, host.config().peerTls(), peerUrl, linearizable);
    }

    public static AdminConnection.MemberList ask(Host host, TlsSettings tls, ListenUrl peerUrl, boolean linearizable)
            throws IOException {
        PeerDialer dialer =
                PeerNetwork.newDialer(host.config().cluster(), peerUrl.isTls() ? PeerNetwork.clientTls(tls) : null);
        try (AdminConnection member = AdminConnection.open(
                dialer, new PeerAddress(peerUrl.host(), peerUrl.port(), peerUrl.isTls()), TIMEOUT_MS)) {
            return member.members(linearizable);
        }
    }

    /** The list that the host's own member has, whether it runs or not. Empty if that cannot be read. */
    public static List<MemberRecord> own(Host host) {
        try {
            if (!host.hasData()) {
                return List.of();
            }
            if (!host.isRunning()) {
                return FileAccess.use(host.config().dataDirectory(), StoredMember::members);
            }
            return host.config().cluster().isListening()
                    ? ask(host, host.peerUrl(), false).members()
                    : List.of();
        } catch (IOException | StorageException e) {
            LOG.warn("cannot read the member list of {}: {}", host.config().name(), e.getMessage());
            return List.of();
        }
    }

    /** For a host that has no record of the members: its member's list, or else the configured one. */
    static List<InitialMember> find(Host host) {
        String name = host.config().name();
        List<MemberRecord> members = new ArrayList<>(own(host));
        if (members.isEmpty()) {
            host.config()
                    .cluster()
                    .members()
                    .forEach(member -> members.add(new MemberRecord(
                            0, member.name(), List.of(member.peerUrls().get(0).toString()), List.of())));
        }
        // Without the flag, the member advertises what it listens on, and the list may have a name for that.
        ListenUrl own = members.stream()
                .filter(member -> member.name().equals(name))
                .map(MemberLists::url)
                .filter(url -> HostSettings.isWildcard(host.peerUrl().host())
                        || PeerUrls.contains(List.of(host.peerUrl()), url))
                .findFirst()
                .orElse(host.peerUrl());
        members.removeIf(member -> member.name().equals(name));
        return of(new InitialMember(name, List.of(own)), members);
    }

    /** {@code self} first. A member that has not started, or whose name does not fit the form, is named by its ID. */
    public static List<InitialMember> of(InitialMember self, List<MemberRecord> members) {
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

    public static ListenUrl url(MemberRecord member) {
        return ListenUrl.parse("peer URL", member.peerUrls().get(0));
    }

    /** The host's member: by its ID once it has served, and by its address until then. Null if it is not listed. */
    public static MemberRecord self(Host host, List<MemberRecord> members) throws IOException {
        long id = host.records().memberId();
        return id == 0
                ? at(members, host.members().get(0).peerUrls().get(0))
                : members.stream()
                        .filter(member -> member.memberId() == id)
                        .findAny()
                        .orElse(null);
    }

    /** Null if no member has this peer URL. */
    public static MemberRecord at(List<MemberRecord> members, ListenUrl url) {
        return members.stream()
                .filter(member -> member.peerUrls().contains(url.toString()))
                .findFirst()
                .orElse(null);
    }

    public static String format(List<InitialMember> members) {
        return members.stream()
                .map(member -> member.name() + "=" + member.peerUrls().get(0))
                .collect(Collectors.joining(","));
    }
}
