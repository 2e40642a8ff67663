package io.stele.admin.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;

/** Lets its holder have one peer URL checked, for a short time, by any member whose host has the CA's key. */
public final class JoinTicket {
    private static final Duration VALIDITY = Duration.ofMinutes(15);

    private JoinTicket() {}

    public static Fields issue(Host host, ListenUrl peerUrl) {
        long expiryMs = Instant.now().plus(VALIDITY).toEpochMilli();
        return new Fields()
                .with("peer-url", peerUrl)
                .with("ticket-expiry", expiryMs)
                .with("ticket", code(host, peerUrl, expiryMs));
    }

    public static void check(Host host, Fields request, ListenUrl peerUrl) throws IOException {
        long expiryMs = request.number("ticket-expiry");
        if (!MessageDigest.isEqual(
                code(host, peerUrl, expiryMs).getBytes(UTF_8),
                request.text("ticket").getBytes(UTF_8))) {
            throw new JoinRefusedException("the ticket for the checks is not from a member with the same CA key");
        }
        if (System.currentTimeMillis() > expiryMs) {
            throw new JoinRefusedException("the ticket for the checks has expired; compare the members' clocks");
        }
    }

    private static String code(Host host, ListenUrl peerUrl, long expiryMs) {
        return ClusterCa.load(host.directory()).authenticate("join ticket " + peerUrl + " " + expiryMs);
    }
}
