package io.stele.simulator.cluster;

import io.stele.protocol.codec.AuthChange;
import io.stele.simulator.Decision;
import io.stele.simulator.model.AuthModel;
import io.stele.simulator.workload.AuthRequests;
import io.stele.simulator.workload.Identity;
import java.util.SplittableRandom;

/** Enables authentication and keeps changing users, passwords, roles and permissions, as root. */
final class AuthAdministrator {
    private static final int CLIENT_NUMBER = 500;
    private static final String ROOT = Identity.ROOT.user();

    private final ClusterWorld world;
    private final SplittableRandom random;
    private final ClusterClient client;

    AuthAdministrator(ClusterWorld world) {
        this.world = world;
        random = world.prng.stream(Decision.AUTH, 0, 0);
        client = ClusterClient.passive(world, CLIENT_NUMBER);
        world.clients.add(client);
    }

    void schedule() {
        world.scheduler.once(
                world.time.nanoTime() + ClusterOptions.around(random, world.options.authChangeNs), this::turn);
    }

    private void turn() {
        if (world.run.isFaultPhaseOver) {
            return;
        }
        schedule();
        if (!client.ensureConnected() || !client.isQuiet()) {
            return;
        }
        AuthModel model = world.answers.access().newest();
        String user = AuthUser.name(random);
        String role = "role" + random.nextInt(2);
        if (!model.isRoot(ROOT)) {
            send(model.credentials(ROOT) == null ? AuthChange.USER_ADD : AuthChange.USER_GRANT, ROOT, ROOT);
        } else if (!model.isEnabled() && random.nextInt(3) == 0) {
            send(AuthChange.ENABLE, "", "");
        } else if (model.credentials(user) == null && random.nextInt(4) > 0) {
            send(AuthChange.USER_ADD, user, "");
        } else if (!model.hasRole(role) && random.nextInt(4) > 0) {
            send(AuthChange.ROLE_ADD, role, "");
        } else {
            change(user, role);
        }
    }

    private void change(String user, String role) {
        switch (random.nextInt(32)) {
            case 0 -> send(AuthChange.USER_DELETE, user, "");
            case 1 -> send(AuthChange.ROLE_DELETE, role, "");
            case 2, 3 -> send(AuthChange.USER_PASSWORD, user, "");
            case 4, 5, 6, 7 -> send(AuthChange.USER_REVOKE, user, role);
            case 8, 9, 10, 11 -> send(AuthChange.ROLE_REVOKE, role, "");
            case 12, 13, 14, 15, 16, 17, 18, 19 -> send(AuthChange.USER_GRANT, user, role);
            // Disabling makes anonymous sessions usable again, which the model of sessions does not follow.
            case 20 -> send(world.options.once == null ? AuthChange.DISABLE : AuthChange.ENABLE, "", "");
            default -> send(AuthChange.ROLE_GRANT, role, "");
        }
    }

    private void send(AuthChange change, String name, String role) {
        client.send(id -> AuthRequests.change(id, change, name, role, random));
    }
}
