package io.stele.ctl.keys;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.LeaseKeepAliveResult;
import io.stele.ctl.command.CliContext;
import io.stele.ctl.command.Connection;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.format.SimpleFormat;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.GoNumber;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The commands lease grant, revoke, timetolive, list and keep-alive. */
public final class LeaseCommands {
    private static final long SECOND_NS = 1_000_000_000L;

    private LeaseCommands() {}

    public static int grant(Invocation invocation) {
        String text = invocation.argument("lease grant command needs TTL argument");
        long ttl;
        try {
            ttl = GoNumber.parseLong(text, 10);
        } catch (IllegalArgumentException e) {
            throw Invocation.badArguments("bad TTL (" + e.getMessage() + ")");
        }
        OutputFormat format = invocation.format();
        try {
            format.leaseGranted(await(invocation.client().lease().grant(ttl)));
        } catch (CliException e) {
            throw new CliException(e.exitCode(), "failed to grant lease (" + e.getMessage() + ")");
        }
        return 0;
    }

    public static int revoke(Invocation invocation) {
        long id = lease(invocation, "lease revoke command needs 1 argument");
        OutputFormat format = invocation.format();
        try {
            format.done(
                    await(invocation.client().lease().revoke(id)).header(), "lease " + GoNumber.hex16(id) + " revoked");
        } catch (CliException e) {
            throw new CliException(e.exitCode(), "failed to revoke lease (" + e.getMessage() + ")");
        }
        return 0;
    }

    public static int timeToLive(Invocation invocation) {
        long id = lease(invocation, "lease timetolive command needs lease ID as argument");
        boolean keys = invocation.flag("keys");
        OutputFormat format = invocation.format();
        Connection connection = invocation.connection();
        format.leaseTime(asConnection(() -> connection.client().lease().timeToLive(id, keys)), keys);
        return 0;
    }

    public static int list(Invocation invocation) {
        OutputFormat format = invocation.format();
        Connection connection = invocation.connection();
        format.leases(asConnection(() -> connection.client().lease().list()));
        return 0;
    }

    /** Renews once, or every third of the TTL until the lease is gone. */
    public static int keepAlive(Invocation invocation) {
        long id = lease(invocation, "lease keep-alive command needs lease ID as argument");
        boolean once = invocation.flag("once");
        OutputFormat format = invocation.format();
        Connection connection = invocation.connection();
        CliContext.Pause pause = invocation.runner().context().pause();
        long endNs = System.nanoTime(); // the lease's expiry, as far as it is known here
        while (true) {
            long sentNs = System.nanoTime();
            LeaseKeepAliveResult reply;
            try {
                reply = await(connection.client().lease().keepAliveOnce(id));
            } catch (CliException e) {
                if (e.isTransient() && sentNs - endNs < 0) {
                    pause.forNs(SECOND_NS / 2);
                    continue;
                }
                throw new CliException(CliException.BAD_CONNECTION, e.getMessage());
            }
            boolean gone = reply.ttl() <= 0;
            if (gone && once) {
                throw new CliException(CliException.BAD_CONNECTION, "etcdserver: requested lease not found");
            }
            if (gone) {
                if (format instanceof SimpleFormat) {
                    invocation.console().println("lease " + GoNumber.hex16(id) + " expired or revoked.");
                }
                return 0;
            }
            format.leaseRenewed(reply);
            if (once) {
                return 0;
            }
            invocation.console().flush();
            endNs = sentNs + reply.ttl() * SECOND_NS;
            pause.forNs(Math.max(SECOND_NS / 2, reply.ttl() * SECOND_NS / 3));
        }
    }

    private static long lease(Invocation invocation, String otherwise) {
        invocation.requireArguments(1, otherwise);
        try {
            return GoNumber.parseLong(invocation.arguments().get(0), 16);
        } catch (IllegalArgumentException e) {
            throw Invocation.badArguments("bad lease ID arg (" + e.getMessage() + "), expecting ID in Hex");
        }
    }

    /** Failures of these commands have an exit code of their own, as in etcdctl. */
    private static <T> T asConnection(Supplier<CompletableFuture<T>> call) {
        try {
            return await(call.get());
        } catch (CliException e) {
            throw new CliException(CliException.BAD_CONNECTION, e.getMessage());
        }
    }
}
