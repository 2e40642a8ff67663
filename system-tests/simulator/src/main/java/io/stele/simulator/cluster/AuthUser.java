package io.stele.simulator.cluster;

import static io.stele.simulator.message.Messages.decode;

import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthenticateRequestDecoder;
import io.stele.protocol.codec.WatchCanceledReplyDecoder;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.simulator.Decision;
import io.stele.simulator.Sometimes;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.message.Messages;
import io.stele.simulator.workload.AuthRequests;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.Identity;
import io.stele.simulator.workload.RequestWriter;
import io.stele.simulator.workload.WatchSpec;
import io.stele.simulator.workload.Workload;
import io.stele.simulator.workload.WorkloadOptions;
import io.stele.simulator.workload.WorkloadOptions.Kind;
import io.stele.transport.server.sim.SimClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A client without the root role. It reads, writes and watches by token, by certificate or anonymously, and carries its
 * token from member to member. As a {@link ConnectedClient} it holds the connection of its watch.
 */
final class AuthUser implements ConnectedClient {
    static final int COUNT = 2;

    private static final int FIRST_CLIENT_NUMBER = 510;
    private static final int CALLS_PER_AUTH_CHANGE = 2;
    private static final byte[] WATCHED_KEY = "k001".getBytes(StandardCharsets.US_ASCII);

    private final ClusterWorld world;
    private final SplittableRandom random;
    private final ClusterClient client;
    private final Workload workload;
    private final String user;
    private Identity identity;
    private SimMember watched;
    private SimClient watch;

    AuthUser(ClusterWorld world, int number) {
        this.world = world;
        random = world.prng.stream(Decision.AUTH, 1L + number, 0);
        user = name(random);
        identity = Identity.certificate(user);
        client = ClusterClient.passive(world, FIRST_CLIENT_NUMBER + number);
        client.listener(this::onAnswered);
        world.clients.add(client);
        WorkloadOptions options = WorkloadOptions.draw(random);
        options.keyCount = 3;
        options.valueLengthMax = 100;
        options.sparedFrom = world.options.workload.sparedFrom;
        for (Kind kind : List.of(Kind.COMPACT, Kind.LEASE, Kind.STATUS, Kind.ILL_FORMED)) {
            options.weight(kind, 0);
        }
        workload = new Workload(options);
    }

    static String name(SplittableRandom random) {
        return "user" + random.nextInt(COUNT);
    }

    /** Root, or in a cluster with users sometimes one of those. */
    static Identity anyIdentity(ClusterWorld world, SplittableRandom random) {
        return world.options.authChangeNs > 0 && random.nextBoolean()
                ? Identity.certificate(name(random))
                : Identity.ROOT;
    }

    void schedule() {
        world.scheduler.once(
                world.time.nanoTime()
                        + ClusterOptions.around(random, world.options.authChangeNs / CALLS_PER_AUTH_CHANGE),
                this::turn);
    }

    private void turn() {
        if (world.run.isFaultPhaseOver) {
            return;
        }
        schedule();
        if (!client.ensureConnected() || !client.isQuiet()) {
            return;
        }
        switch (random.nextInt(32)) {
            case 0 -> identity = Identity.certificate(user);
            case 1 ->
                client.send(id -> AuthRequests.login(
                        id, user, AuthRequests.PASSWORDS.get(random.nextInt(AuthRequests.PASSWORDS.size()))));
            case 2 -> send(Identity.ANONYMOUS);
            case 3, 4 -> openWatch();
            case 5, 6 -> client.cut();
            default -> send(identity);
        }
    }

    private void send(Identity sender) {
        client.send(id -> {
            Call call = workload.next(id, random, world.answers.model().revision());
            call.identity = sender;
            return call;
        });
    }

    private void onAnswered(Call call) {
        if (call.templateId == AuthenticateRequestDecoder.TEMPLATE_ID && call.error() == null) {
            String token = CanonicalReply.token(call.frames.get(0));
            identity = new Identity(user, token, call.invokedAtIndex, world.prefix.lastIndex());
            client.cut(); // the token must work at once on any member
        }
    }

    private void openWatch() {
        if (watch == null) {
            watched = client.member();
            watched.connectedClients.add(this);
            watch = watched.connect().caller(identity.caller());
            WatchSpec spec = WatchSpec.of(WATCHED_KEY, new byte[0], 0, false);
            watched.send(watch, new RequestWriter().watch(spec, 0, 0).take(world.nextCorrelationId()));
        }
    }

    @Override
    public SimClient connection() {
        return watch;
    }

    @Override
    public void onFrame(byte[] frame) {
        world.trace.fold(frame);
        int templateId = Messages.templateId(frame);
        if (templateId == WatchEventsDecoder.TEMPLATE_ID) {
            world.answers.access().onEvent(user, WATCHED_KEY, CanonicalReply.revision(frame), watched.applied());
        } else if (templateId != WatchCreatedReplyDecoder.TEMPLATE_ID) {
            if (templateId == WatchCanceledReplyDecoder.TEMPLATE_ID
                    && decode(frame, new WatchCanceledReplyDecoder()::wrapAndApplyHeader)
                            .reason()
                            .contains(ApiError.PERMISSION_DENIED.text())) {
                world.coverage.note(Sometimes.WATCH_ENDED_BY_REVOCATION);
            }
            watch.cut();
            lose();
        }
    }

    @Override
    public void lose() {
        watched.connectedClients.remove(this);
        watch = null;
    }
}
