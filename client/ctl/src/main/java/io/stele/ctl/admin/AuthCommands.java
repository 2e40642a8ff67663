package io.stele.ctl.admin;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.AuthClient;
import io.stele.client.AuthResult;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.text.CliException;
import io.stele.protocol.ApiError;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The commands auth enable, disable and status. */
public final class AuthCommands {
    private static final String ROOT = "root";

    private AuthCommands() {}

    /** Like etcdctl, creates and grants the role root if only that is missing. */
    public static int enable(Invocation invocation) {
        invocation.requireArguments(0, "auth enable command does not accept any arguments");
        AuthClient auth = invocation.client().auth();
        try {
            await(auth.enable());
        } catch (CliException e) {
            if (!e.is(ApiError.ROOT_ROLE_MISSING)) {
                throw e;
            }
            makeRoot(auth);
            await(auth.enable());
        }
        invocation.console().println("Authentication Enabled");
        return 0;
    }

    private static void makeRoot(AuthClient auth) {
        try {
            await(auth.addRole(ROOT));
        } catch (CliException e) {
            if (!e.is(ApiError.ROLE_EXISTS)) {
                throw e;
            }
        }
        await(auth.grantRole(ROOT, ROOT));
    }

    public static int disable(Invocation invocation) {
        invocation.requireArguments(0, "auth disable command does not accept any arguments");
        await(invocation.client().auth().disable());
        invocation.console().println("Authentication Disabled");
        return 0;
    }

    public static int status(Invocation invocation) {
        invocation.requireArguments(0, "auth status command does not accept any arguments");
        OutputFormat format = invocation.format();
        format.authStatus(await(invocation.client().auth().status()));
        return 0;
    }

    /** Checks the output format, makes the change, and reports it. */
    static int change(Invocation invocation, Function<AuthClient, CompletableFuture<AuthResult>> request, String text) {
        OutputFormat format = invocation.format();
        format.done(await(request.apply(invocation.client().auth())).header(), text);
        return 0;
    }
}
