package io.stele.client.cli;

/** Users and roles as commands see them, with names as octet strings. {@link ClientUsers} implements it. */
interface Users {
    Reply.Auth status();

    Reply.Auth enable();

    Reply.Auth disable();

    /** A null password creates a user without one, which differs from an empty password. */
    Reply.Auth userAdd(String name, String password);

    Reply.Auth userDelete(String name);

    Reply.Auth userPassword(String name, String password);

    Reply.Auth userGrant(String name, String role);

    Reply.Auth userRevoke(String name, String role);

    Reply.Auth user(String name);

    Reply.Auth users();

    Reply.Auth roleAdd(String name);

    Reply.Auth roleDelete(String name);

    Reply.Auth roleGrant(String name, Reply.Permission permission);

    Reply.Auth roleRevoke(String name, String key, String end);

    Reply.Auth role(String name);

    Reply.Auth roles();
}
