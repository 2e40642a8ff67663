package io.stele.ctl.admin;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.AuthClient;
import io.stele.client.AuthResult;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.FieldsFormat;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import java.util.List;

/** The commands user add, delete, get, list, passwd, grant-role and revoke-role. */
public final class UserCommands {
    private UserCommands() {}

    public static int add(Invocation invocation) {
        String given = invocation.argument("user add command requires user name as its argument");
        OutputFormat format = invocation.format();
        String flag = invocation.text("new-user-password");
        int colon = given.indexOf(':');
        String name = given;
        String password = null;
        if (!invocation.flag("no-password")) {
            if (!flag.isEmpty()) {
                password = flag;
            } else if (colon >= 0) {
                name = given.substring(0, colon);
                password = given.substring(colon + 1);
                if (name.isEmpty()) {
                    throw Invocation.badArguments("empty user name is not allowed");
                }
            } else {
                password = password(invocation, name);
            }
        }
        AuthClient auth = invocation.client().auth();
        AuthResult added = await(
                password == null
                        ? auth.addUserWithoutPassword(Octets.text(name))
                        : auth.addUser(Octets.text(name), Octets.text(password)));
        format.done(added.header(), "User " + name + " created");
        return 0;
    }

    public static int delete(Invocation invocation) {
        String name = invocation.argument("user delete command requires user name as its argument");
        return AuthCommands.change(invocation, auth -> auth.deleteUser(Octets.text(name)), "User " + name + " deleted");
    }

    public static int get(Invocation invocation) {
        String name = invocation.argument("user get command requires user name as its argument");
        boolean detail = invocation.flag("detail");
        OutputFormat format = invocation.format();
        if (!detail && format instanceof FieldsFormat) {
            throw FieldsFormat.unsupported();
        }
        AuthClient auth = invocation.client().auth();
        AuthResult user = await(auth.user(Octets.text(name)));
        if (!detail) {
            format.user(name, user);
            return 0;
        }
        invocation.console().println("User: " + name);
        for (String role : user.names()) {
            invocation.console().println("");
            format.role(Octets.utf8(role), await(auth.role(role)));
        }
        return 0;
    }

    public static int list(Invocation invocation) {
        invocation.requireArguments(0, "user list command requires no arguments");
        OutputFormat format = invocation.format();
        if (format instanceof FieldsFormat) {
            throw FieldsFormat.unsupported();
        }
        format.users(await(invocation.client().auth().users()));
        return 0;
    }

    public static int passwd(Invocation invocation) {
        String name = invocation.argument("user passwd command requires user name as its argument");
        OutputFormat format = invocation.format();
        String password = password(invocation, name);
        format.done(
                await(invocation.client().auth().changePassword(Octets.text(name), Octets.text(password)))
                        .header(),
                "Password updated");
        return 0;
    }

    public static int grantRole(Invocation invocation) {
        List<String> names =
                invocation.requireArguments(2, "user grant command requires user name and role name as its argument");
        return AuthCommands.change(
                invocation,
                auth -> auth.grantRole(Octets.text(names.get(0)), Octets.text(names.get(1))),
                "Role " + names.get(1) + " is granted to user " + names.get(0));
    }

    public static int revokeRole(Invocation invocation) {
        List<String> names =
                invocation.requireArguments(2, "user revoke-role requires user name and role name as its argument");
        return AuthCommands.change(
                invocation,
                auth -> auth.revokeRole(Octets.text(names.get(0)), Octets.text(names.get(1))),
                "Role " + names.get(1) + " is revoked from user " + names.get(0));
    }

    /** Prompts twice, or reads the first word of standard input. */
    private static String password(Invocation invocation, String name) {
        Console console = invocation.console();
        if (!invocation.flag("interactive")) {
            String line = console.readLine();
            return line == null ? "" : line.strip().split("\\s", 2)[0];
        }
        String password = console.readPassword("Password of " + name + ": ");
        if (password == null) {
            throw Invocation.badArguments("failed to ask password: EOF");
        }
        if (password.isEmpty()) {
            throw Invocation.badArguments("empty password");
        }
        if (!password.equals(console.readPassword("Type password of " + name + " again for confirmation: "))) {
            throw Invocation.badArguments("given passwords are different");
        }
        return password;
    }
}
