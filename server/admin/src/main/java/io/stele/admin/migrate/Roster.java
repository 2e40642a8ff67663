package io.stele.admin.migrate;

import io.stele.admin.migrate.EtcdNetwork.Port;
import io.stele.settings.ListenUrl;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.source.SourceMember;
import io.stele.transport.source.SourceMember.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Every member of etcd's list, and how this host reaches it. */
record Roster(List<Seat> seats) {
    /**
     * One member.
     *
     * @param endpoints where it answers, or may answer when it has started again; none for a learner
     * @param ports it has stopped when all of them are closed. The peer ports count too: a member that is stopping
     *     closes its client ports first, and answers keep-alives on the open connections for seconds
     * @param version empty if it has not answered
     */
    record Seat(Member member, List<String> endpoints, List<ListenUrl> ports, String version) {
        String name() {
            return member.name().isEmpty() ? id() : member.name();
        }

        /** As etcdctl takes it. */
        String id() {
            return Long.toHexString(member.id());
        }
    }

    /** The member that answered at a URL, or the reason why none did. */
    private record Answer(SourceMember.Identity identity, String failure) {}

    /**
     * Asks each member for its ID: at the URLs that only it advertises, and then at the given ones. A URL that leads to
     * several members, such as a load balancer's, shows neither one member's writes nor its end. So each URL is asked
     * once, and stands for at most one member.
     *
     * @param isStopping whether to accept a member that does not run
     */
    static Roster find(EtcdNetwork network, List<String> given, List<Member> members, boolean isStopping)
            throws IOException {
        Map<ListenUrl, Answer> answers = new HashMap<>();
        List<Seat> seats = new ArrayList<>();
        for (Member member : members) {
            seats.add(seat(network, answers, parse(given), member, ownUrls(member, members), isStopping));
        }
        return new Roster(List.copyOf(seats));
    }

    private static List<String> ownUrls(Member member, List<Member> members) {
        List<String> urls = new ArrayList<>(member.clientUrls());
        members.stream()
                .filter(other -> other.id() != member.id())
                .forEach(other -> urls.removeAll(other.clientUrls()));
        return urls;
    }

    private static Answer ask(EtcdNetwork network, ListenUrl url) {
        try (SourceMember connection = network.open(url.toString())) {
            return new Answer(connection.identity(), "");
        } catch (IOException | KeySourceException e) {
            return new Answer(null, " (" + e.getMessage() + ")");
        }
    }

    private static Seat seat(
            EtcdNetwork network,
            Map<ListenUrl, Answer> answers,
            List<ListenUrl> given,
            Member member,
            List<String> ownUrls,
            boolean isStopping)
            throws IOException {
        List<ListenUrl> advertised = usable(given, ownUrls).stream()
                .filter(url -> given.stream().anyMatch(other -> other.scheme() == url.scheme())) // as safe for a login
                .toList();
        List<ListenUrl> peerPorts = usable(given, member.peerUrls());
        String failure = "";
        // A learner refuses logins and nearly all calls, and takes no part in a write.
        for (ListenUrl url : member.isLearner() ? List.<ListenUrl>of() : join(advertised, given)) {
            Answer answer = answers.computeIfAbsent(url, unasked -> ask(network, unasked));
            SourceMember.Identity identity = answer.identity();
            if (identity != null && identity.memberId() == member.id()) {
                return new Seat(member, List.of(url.toString()), join(List.of(url), peerPorts), identity.version());
            }
            failure = failure.isEmpty() ? answer.failure() : failure;
        }
        List<ListenUrl> ports = join(advertised, peerPorts);
        Map<ListenUrl, Port> found = network.probe(join(ports, given));
        boolean runs = ports.stream().anyMatch(url -> found.get(url) == Port.OPEN);
        if (member.isLearner() && (runs || isStopping)) {
            return new Seat(member, List.of(), ports, "");
        }
        if (isStopping && !runs) {
            List<ListenUrl> urls = join(
                    advertised,
                    given.stream().filter(url -> found.get(url) != Port.OPEN).toList());
            return new Seat(member, urls.stream().map(ListenUrl::toString).toList(), join(urls, peerPorts), "");
        }
        Seat seat = new Seat(member, List.of(), ports, "");
        String remedy = member.isLearner()
                ? "open a URL that this learner advertises to this host"
                : "give its own URL in --endpoints (and no load balancer's)";
        throw new IOException("cannot reach etcd's member " + seat.name() + failure + "; start it, " + remedy
                + ", or remove it with 'etcdctl member remove " + seat.id() + "'");
    }

    /** A member's loopback or wildcard URL names another host, unless etcd is reached at such a URL. */
    static List<ListenUrl> usable(List<ListenUrl> given, List<String> memberUrls) {
        boolean isLocal = given.stream().anyMatch(Roster::namesThisHost);
        return parse(memberUrls).stream()
                .filter(url -> isLocal || !namesThisHost(url))
                .toList();
    }

    static boolean namesThisHost(ListenUrl url) {
        InetAddress address = url.address().getAddress();
        return address != null && (address.isLoopbackAddress() || address.isAnyLocalAddress());
    }

    static List<ListenUrl> parse(List<String> urls) {
        return urls.stream()
                .filter(url -> url.matches("https?:.*"))
                .map(url -> ListenUrl.parse("a member's URL", url))
                .toList();
    }

    private static List<ListenUrl> join(List<ListenUrl> first, List<ListenUrl> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    /** First those that have answered. */
    List<String> endpoints() {
        return seats.stream()
                .sorted(Comparator.comparing(seat -> seat.version.isEmpty()))
                .flatMap(seat -> seat.endpoints.stream())
                .distinct()
                .toList();
    }

    List<ListenUrl> ports() {
        return seats.stream().flatMap(seat -> seat.ports.stream()).distinct().toList();
    }

    /** False if a member was added, promoted or moved. */
    boolean covers(List<Member> members) {
        return seats.stream().map(Seat::member).toList().containsAll(members);
    }
}
