package io.stele.ctl.admin;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.Permission;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.format.SimpleFormat;
import io.stele.ctl.text.Octets;
import java.util.List;
import java.util.Locale;

/** The commands role add, delete, get, list, grant-permission and revoke-permission. */
public final class RoleCommands {

    private RoleCommands() {}

    public static int add(Invocation invocation) {
        String name = name(invocation, "add");
        return AuthCommands.change(invocation, auth -> auth.addRole(Octets.text(name)), "Role " + name + " created");
    }

    public static int delete(Invocation invocation) {
        String name = name(invocation, "delete");
        return AuthCommands.change(invocation, auth -> auth.deleteRole(Octets.text(name)), "Role " + name + " deleted");
    }

    public static int get(Invocation invocation) {
        String name = name(invocation, "get");
        OutputFormat format = invocation.format();
        format.role(name, await(invocation.client().auth().role(Octets.text(name))));
        return 0;
    }

    public static int list(Invocation invocation) {
        invocation.requireArguments(0, "role list command requires no arguments");
        OutputFormat format = invocation.format();
        format.roles(await(invocation.client().auth().roles()));
        return 0;
    }

    public static int grantPermission(Invocation invocation) {
        List<String> arguments = invocation.arguments();
        if (arguments.size() < 3) {
            throw Invocation.badArguments(
                    "role grant command requires role name, permission type, and key [endkey] as its argument");
        }
        Permission.Type type = type(arguments.get(1));
        String key = key(arguments.get(2));
        String end = end(invocation, arguments.subList(2, arguments.size()));
        String role = arguments.get(0);
        return AuthCommands.change(
                invocation,
                auth -> auth.grantPermission(
                        Octets.text(role), new Permission(type, Octets.bytes(key), Octets.bytes(end))),
                "Role " + role + " updated");
    }

    public static int revokePermission(Invocation invocation) {
        List<String> arguments = invocation.arguments();
        if (arguments.size() < 2) {
            throw Invocation.badArguments(
                    "role revoke-permission command requires role name and key [endkey] as its argument");
        }
        String key = key(arguments.get(1));
        String end = end(invocation, arguments.subList(1, arguments.size()));
        String role = arguments.get(0);
        String what = end.isEmpty() ? "key " + key : "range " + SimpleFormat.interval(key, end);
        return AuthCommands.change(
                invocation,
                auth -> auth.revokePermission(Octets.text(role), Octets.bytes(key), Octets.bytes(end)),
                "Permission of " + what + " is revoked from role " + role);
    }

    private static Permission.Type type(String word) {
        try {
            return Permission.Type.valueOf(word.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw Invocation.badArguments("invalid permission type: " + word);
        }
    }

    /** The empty key is not a valid key, and stands for the lowest one. */
    private static String key(String given) {
        return given.isEmpty() ? "\0" : given;
    }

    private static String end(Invocation invocation, List<String> range) {
        boolean prefix = invocation.flag("prefix");
        boolean fromKey = invocation.flag("from-key");
        if (range.size() > 1 && !range.get(0).isEmpty()) {
            if (prefix || fromKey) {
                throw Invocation.badArguments(
                        "unexpected endkey argument with " + (prefix ? "--prefix" : "--from-key") + " flag");
            }
            return range.get(1);
        }
        if (prefix && fromKey) {
            throw Invocation.badArguments("--from-key and --prefix flags are mutually exclusive");
        }
        if (fromKey || (prefix && range.get(0).isEmpty())) {
            return Octets.NO_END;
        }
        return prefix ? Octets.prefixEnd(range.get(0)) : "";
    }

    private static String name(Invocation invocation, String command) {
        return invocation.argument("role " + command + " command requires role name as its argument");
    }
}
