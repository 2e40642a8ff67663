package io.stele.admin.migrate;

import io.stele.admin.migrate.EtcdNetwork.Port;
import io.stele.admin.migrate.Roster.Seat;
import io.stele.settings.ListenUrl;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.source.SourceMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.agrona.CloseHelper;

/**
 * Sees whether a read-only etcd stays as Stele has copied it, until its last member has stopped. The alarm stops
 * neither its own removal nor changes of users, roles and members.
 *
 * <p>Each member is asked again and again, on a thread of its own. Those calls need a quorum, and hang for seconds
 * when the leader is killed. So each member is also watched: it sends a write's event by itself, and the event can be
 * read after the member has ended.
 */
final class ReadOnlyGuard implements AutoCloseable {
    /**
     * What is left of etcd.
     *
     * @param text names the members that may still run
     */
    record Survey(boolean hasStopped, boolean hasQuorum, String text) {}

    private final Roster roster;
    private final EtcdNetwork network;
    private final Executor executor;
    private final long revision;
    private final long accessNumber;
    private final List<Post> posts = new ArrayList<>();

    /** A change that any thread has seen, or null. */
    private volatile String breach;

    ReadOnlyGuard(Roster roster, EtcdNetwork network, Executor executor, long revision, long accessNumber) {
        this.roster = roster;
        this.network = network;
        this.executor = executor;
        this.revision = revision;
        this.accessNumber = accessNumber;
        roster.endpoints().forEach(endpoint -> posts.add(new Post(endpoint)));
    }

    long revision() {
        return revision;
    }

    /** Returns once each member that answers is watched. Throws unless etcd is read-only in Stele's state. */
    void begin() throws IOException {
        posts.forEach(Post::poll);
        posts.forEach(post -> post.call.join());
        requireIntact();
        if (posts.stream().noneMatch(post -> post.isWatching)) {
            throw new IOException("no member of etcd confirms that it is read-only: " + posts.get(0).failure);
        }
    }

    /**
     * Throws if etcd has changed.
     *
     * @param trustsSilence whether the stop command vouches for the members whose hosts do not answer
     */
    Survey survey(boolean trustsSilence) throws IOException {
        Map<ListenUrl, Port> ports = network.probe(roster.ports());
        posts.forEach(Post::poll); // after the probes, to get the last events of a member that has stopped
        requireIntact();
        List<Seat> running = roster.seats().stream()
                .filter(seat -> has(seat, ports, Port.OPEN)
                        || (!trustsSilence && (has(seat, ports, Port.SILENT) || isWatched(seat))))
                .toList();
        List<String> names =
                running.stream().map(seat -> seat.name() + " " + seat.ports()).toList();
        String text = "Waiting for " + String.join(", ", names);
        if (!ports.containsValue(Port.OPEN) && ports.containsValue(Port.SILENT)) {
            text += ". No answer comes from there. If you are sure that all members have stopped, press Ctrl-C and"
                    + " take over with --stopped-at " + revision;
        } else if (trustsSilence) {
            text += ". If a proxy, a tunnel or Stele listens there in etcd's place, make it close that port";
        }
        return new Survey(running.isEmpty(), 2 * voterCount(running) > voterCount(roster.seats()), text);
    }

    private static boolean has(Seat seat, Map<ListenUrl, Port> ports, Port wanted) {
        return seat.ports().stream().anyMatch(url -> ports.get(url) == wanted);
    }

    /** The end of a watch follows its last event. */
    private boolean isWatched(Seat seat) {
        return posts.stream()
                .anyMatch(post -> post.isWatching && seat.endpoints().contains(post.endpoint));
    }

    private static long voterCount(List<Seat> seats) {
        return seats.stream().filter(seat -> !seat.member().isLearner()).count();
    }

    private void requireIntact() throws IOException {
        if (breach != null) {
            throw new IOException(breach);
        }
    }

    @Override
    public void close() {
        posts.forEach(Post::close);
    }

    /** One member's connection. Only {@link #look} replaces it, and only while nothing reads its watch. */
    private final class Post {
        private final String endpoint;
        private volatile boolean isWatching;
        private SourceMember member;
        private String failure;
        private CompletableFuture<Void> call = CompletableFuture.completedFuture(null);

        Post(String endpoint) {
            this.endpoint = endpoint;
        }

        /** Does not wait. */
        void poll() {
            try {
                if (isWatching && hasEvents()) {
                    breach = "etcd has taken a write, so its alarm was disarmed during the take-over";
                }
            } catch (IOException ended) {
                isWatching = false;
            } catch (KeySourceException e) {
                breach = e.getMessage();
            }
            if (call.isDone()) {
                call.join();
                boolean needsWatch = !isWatching;
                call = CompletableFuture.runAsync(() -> look(needsWatch), executor);
            }
        }

        private boolean hasEvents() throws IOException {
            for (SourceMember.Changes changes = member.poll(0); changes != null; changes = member.poll(0)) {
                if (!changes.events().isEmpty()) {
                    return true;
                }
            }
            return false;
        }

        private void look(boolean needsWatch) {
            try {
                if (needsWatch) {
                    reconnect();
                }
                compare();
                if (needsWatch) {
                    member.watch(revision + 1);
                    isWatching = true;
                }
            } catch (IOException stopping) { // without a quorum, nothing changes
                failure = stopping.getMessage();
            } catch (KeySourceException e) {
                breach = e.getMessage();
            }
        }

        private void reconnect() throws IOException {
            CloseHelper.quietClose(member);
            try {
                member = network.open(endpoint);
            } catch (KeySourceException e) { // the host's name may end with the host
                throw new IOException(e.getMessage(), e);
            }
        }

        private void compare() throws IOException {
            if (!member.isReadOnly() || member.revision() != revision) {
                breach = "etcd's alarm was disarmed during the take-over";
            } else if (Mirror.accessNumber(member) != accessNumber) {
                breach = "etcd's users or roles were changed during the take-over";
            } else if (!roster.covers(member.members())) {
                breach = "etcd's members were changed during the take-over";
            }
        }

        @SuppressWarnings("FutureReturnValueIgnored") // the outcome of the last call no longer matters
        void close() {
            call.whenComplete((result, thrown) -> CloseHelper.quietClose(member));
        }
    }
}
