package io.stele.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.transport.discovery.DiscoveryStore;
import io.stele.transport.discovery.DiscoveryStore.Entry;
import io.stele.transport.discovery.DiscoveryStoreException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member's part in etcd's v3 discovery protocol. Under {@code /_etcd/registry/TOKEN}, the operator writes the size
 * of the cluster to {@code _config/size}, and each member writes {@code name=URL} to {@code members/ID}. The cluster is
 * the first members by create revision, so all agree on it, whenever they look and however many register.
 *
 * <p>The member polls. That needs no state, so a lost reply, a restart or another endpoint changes nothing.
 */
final class TokenDiscovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TokenDiscovery.class);
    private static final int SIZE_MAX = 100;
    private static final int ENTRIES_MAX = 1000;

    private final List<String> endpoints;
    private final Function<String, DiscoveryStore> connector;
    private final String sizeKey;
    private final String membersPrefix;
    private final InitialMember self;
    private final Entry registration;
    private DiscoveryStore store;
    private int endpointIndex;
    private String loggedProgress = "";
    private final List<String> loggedFailures = new ArrayList<>();

    TokenDiscovery(
            String token, InitialMember self, List<String> endpoints, Function<String, DiscoveryStore> connector) {
        this.endpoints = endpoints;
        this.connector = connector;
        this.self = self;
        sizeKey = ("/_etcd/registry/" + token + "/_config/size").replaceAll("/+", "/");
        membersPrefix = ("/_etcd/registry/" + token + "/members").replaceAll("/+", "/");
        registration = new Entry(
                membersPrefix + "/" + id(token, self),
                self.peerUrls().stream()
                        .map(url -> self.name() + "=" + url)
                        .sorted()
                        .collect(Collectors.joining(",")));
    }

    /** As etcd computes it. A member that restarts finds its registration by it. */
    private static String id(String token, InitialMember member) {
        String urls =
                member.peerUrls().stream().map(ListenUrl::toString).sorted().collect(Collectors.joining());
        try {
            byte[] hash = MessageDigest.getInstance("SHA-1").digest((urls + token).getBytes(UTF_8));
            return Long.toHexString(ByteBuffer.wrap(hash).getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM has no SHA-1", e);
        }
    }

    /** The initial members; null while some have not registered, or if the service has not answered. */
    List<InitialMember> poll() {
        String endpoint = endpoints.get(endpointIndex);
        try {
            store = store == null ? connector.apply(endpoint) : store;
            List<InitialMember> members = step();
            loggedFailures.clear();
            return members;
        } catch (DiscoveryStoreException e) {
            String failure = endpoint + ": " + e.getMessage();
            if (e.isRefusal()) {
                throw new ConfigException("discovery: refused by " + failure + "; --discovery-user or --discovery-cert"
                        + " must name a user that can read and write the token's keys");
            }
            if (!loggedFailures.contains(failure) && loggedFailures.size() < 2 * endpoints.size()) {
                loggedFailures.add(failure);
                LOG.warn("discovery: cannot use {}; retrying", failure);
            }
            close();
            endpointIndex = (endpointIndex + 1) % endpoints.size();
            return null;
        }
    }

    private List<InitialMember> step() {
        int size = size();
        List<Entry> first = first(size);
        if (!first.contains(registration)) {
            // A registration that cannot succeed would take the place of one that can.
            List<Entry> others = first.stream().filter(entry -> !isOwn(entry)).toList();
            requireRoom(others, size);
            List<Entry> withSelf = new ArrayList<>(others);
            withSelf.add(registration);
            members(withSelf);
            store.put(registration.key(), registration.value());
            first = first(size);
            requireRoom(first.stream().filter(entry -> !isOwn(entry)).toList(), size);
        }
        List<InitialMember> members = members(first);
        String progress = members.size() + " of " + size + " members have registered: "
                + members.stream().map(member -> printable(member.name())).collect(Collectors.joining(", "));
        if (!progress.equals(loggedProgress)) {
            loggedProgress = progress;
            LOG.info("discovery: {}", progress);
        }
        return members.size() == size
                        && members.stream().anyMatch(each -> each.name().equals(self.name()))
                ? members
                : null;
    }

    private boolean isOwn(Entry entry) {
        return entry.key().equals(registration.key());
    }

    private int size() {
        String text = store.get(sizeKey);
        if (text == null) {
            throw new IllegalStateException("discovery: size key not found; check --discovery-token, or put the number"
                    + " of members in " + sizeKey);
        }
        int size = text.matches("\\+?[0-9]{1,9}") ? Integer.parseInt(text) : 0;
        if (size < 1 || size > SIZE_MAX) {
            throw new IllegalStateException(
                    "discovery: size key is bad; " + sizeKey + " must hold a number from 1 to " + SIZE_MAX);
        }
        return size;
    }

    /** As in etcd, a value without a name is no registration. */
    private List<Entry> first(int size) {
        return store.oldest(membersPrefix, ENTRIES_MAX).stream()
                .filter(entry -> entry.value().contains("="))
                .limit(size)
                .toList();
    }

    private static void requireRoom(List<Entry> others, int size) {
        if (others.size() >= size) {
            throw new ConfigException("discovery: cluster is full; " + size + " other members have registered. Use a"
                    + " new token for a new cluster, or 'member add' to join this one");
        }
    }

    private static List<InitialMember> members(List<Entry> entries) {
        List<InitialMember> members = new ArrayList<>();
        for (Entry entry : entries) {
            InitialMember member = member(entry);
            for (int i = 0; i < members.size(); i++) {
                InitialMember other = members.get(i);
                if (other.name().equals(member.name())
                        || other.peerUrls().stream().anyMatch(member.peerUrls()::contains)) {
                    throw new ConfigException("discovery: member " + printable(member.name())
                            + " has the name or a peer URL of the member in "
                            + printable(entries.get(i).key())
                            + "; give each member its own, or delete that key if it is outdated");
                }
            }
            members.add(member);
        }
        return members;
    }

    private static InitialMember member(Entry entry) {
        String invalid = "discovery: invalid peer URL; " + printable(entry.key()) + " must hold name=URL of one member";
        List<InitialMember> members;
        try {
            members = InitialMember.parseList("discovery", entry.value().trim());
        } catch (ConfigException e) {
            throw new ConfigException(invalid);
        }
        if (members.size() != 1) {
            throw new ConfigException(invalid);
        }
        return members.get(0);
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }

    @Override
    public void close() {
        if (store != null) {
            store.close();
            store = null;
        }
    }
}
