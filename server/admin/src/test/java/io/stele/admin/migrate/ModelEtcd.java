package io.stele.admin.migrate;

import io.stele.settings.ListenUrl;
import io.stele.transport.source.SourceKey;
import io.stele.transport.source.SourceMember;
import io.stele.transport.source.SourceMember.Member;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The members of an etcd, without sockets. A write needs a quorum, and each running member sends it to its watches. */
final class ModelEtcd implements EtcdNetwork {
    static final long ACCESS_NUMBER = 2;

    /** Leads to the running members in turn. */
    static final String BALANCER = "http://192.0.2.200:2379";

    final List<Host> hosts = new ArrayList<>();

    /** Runs before each call, to let time pass. */
    Runnable onCall = () -> {};

    /** Of the last acknowledged write. */
    long revision = 1;

    boolean isReadOnly;

    private int balancedCount;

    /** One member's process and machine. */
    static final class Host {
        final Member member;
        final List<Connection> watches = new ArrayList<>();
        String version = "3.7.5";

        /** The client URL at which the command reaches it. */
        String endpoint;

        boolean runs = true;
        boolean isOff;
        int startCount;

        Host(Member member) {
            this.member = member;
            endpoint = member.clientUrls().get(0);
        }

        void start() {
            startCount += runs ? 0 : 1;
            runs = true;
            isOff = false;
        }

        void stop() {
            runs = false;
            watches.clear();
        }
    }

    ModelEtcd(int voterCount, int learnerCount) {
        for (int id = 1; id <= voterCount + learnerCount; id++) {
            String host = "http://192.0.2." + id;
            hosts.add(new Host(
                    new Member(id, "e" + id, id > voterCount, List.of(host + ":2379"), List.of(host + ":2380"))));
        }
    }

    List<Member> members() {
        return hosts.stream().map(host -> host.member).toList();
    }

    boolean hasQuorum() {
        List<Host> voters =
                hosts.stream().filter(host -> !host.member.isLearner()).toList();
        return 2 * voters.stream().filter(host -> host.runs).count() > voters.size();
    }

    boolean hasStopped() {
        return hosts.stream().noneMatch(host -> host.runs);
    }

    void requireQuorum() throws IOException {
        if (!hasQuorum()) {
            throw new IOException("etcd has no quorum");
        }
    }

    void tryWrite() {
        if (hasQuorum() && !isReadOnly) {
            revision++;
            hosts.forEach(host -> host.watches.forEach(watch -> watch.hasEvent = true));
        }
    }

    @Override
    public Map<ListenUrl, Port> probe(List<ListenUrl> urls) {
        Map<ListenUrl, Port> ports = new HashMap<>();
        for (ListenUrl url : urls) {
            onCall.run();
            Host host = hostAt(url.toString());
            ports.put(url, host == null || host.isOff ? Port.SILENT : host.runs ? Port.OPEN : Port.CLOSED);
        }
        return ports;
    }

    private Host hostAt(String url) {
        if (url.equals(BALANCER)) {
            List<Host> running = hosts.stream().filter(host -> host.runs).toList();
            return running.get(balancedCount++ % running.size());
        }
        return hosts.stream()
                .filter(host ->
                        host.endpoint.equals(url) || host.member.peerUrls().contains(url))
                .findFirst()
                .orElse(null);
    }

    @Override
    public SourceMember open(String endpoint) {
        Connection connection = new Connection(hostAt(endpoint));
        return (SourceMember) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SourceMember.class},
                (proxy, method, arguments) -> connection.call(method.getName(), arguments));
    }

    private final class Connection {
        private final Host host;
        private final int startCount;
        private boolean hasEvent;

        Connection(Host host) {
            this.host = host;
            startCount = host == null ? 0 : host.startCount;
        }

        Object call(String name, Object[] arguments) throws IOException {
            if (name.equals("close")) {
                return null;
            }
            onCall.run();
            if (name.equals("poll") && hasEvent) {
                hasEvent = false;
                return new SourceMember.Changes(List.of(new SourceKey(null, null, 0, revision, 0, 0)), false);
            }
            if (name.equals("poll") && host.isOff && host.startCount == startCount) {
                return null; // nothing tells that the connection has ended
            }
            if (host == null || !host.runs || host.startCount != startCount || host.member.isLearner()) {
                throw new IOException("no answer");
            }
            return switch (name) {
                case "poll" -> null;
                case "identity" -> new SourceMember.Identity(host.member.id(), host.version);
                case "watch" -> {
                    hasEvent = revision >= (Long) arguments[0];
                    host.watches.add(this);
                    yield null;
                }
                default -> read(name);
            };
        }

        private Object read(String name) throws IOException {
            requireQuorum();
            return switch (name) {
                case "isReadOnly" -> isReadOnly;
                case "revision" -> revision;
                case "auth" -> new SourceMember.Auth(ACCESS_NUMBER / 2, false);
                case "members" -> members();
                default -> throw new UnsupportedOperationException(name);
            };
        }
    }
}
