package io.stele.client;

import java.util.Objects;

/** A user name and its password. See {@link ClientContext#credentials(java.util.function.Supplier)}. */
public record Credentials(String user, String password) {
    /** Refuses an empty user name. */
    public Credentials {
        if (user.isEmpty()) {
            throw new IllegalArgumentException("the user name is empty");
        }
        Objects.requireNonNull(password, "the password is null");
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "Credentials[user=" + user + "]";
    }
}
