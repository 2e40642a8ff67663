package io.stele.admin.migrate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/** A connection to whichever of a cluster's endpoints works. It is opened when it is needed. */
final class AnyMember<T extends AutoCloseable> implements AutoCloseable {
    /** Returns a connection on which a quorum has answered. */
    interface Opener<T> {
        T open(String endpoint) throws IOException;
    }

    private final List<String> endpoints;
    private final Opener<T> opener;
    private int position;
    private T member;

    AnyMember(List<String> endpoints, Opener<T> opener) {
        this.endpoints = endpoints;
        this.opener = opener;
    }

    /** Tries each endpoint once, from the one that worked last. */
    T get() throws IOException {
        List<String> failures = new ArrayList<>();
        while (member == null) {
            try {
                member = opener.open(endpoint());
            } catch (IOException e) {
                failures.add(e.getMessage());
                position = (position + 1) % endpoints.size();
                if (failures.size() == endpoints.size()) {
                    throw new IOException(String.join("; ", failures), e);
                }
            }
        }
        return member;
    }

    String endpoint() {
        return endpoints.get(position);
    }

    boolean isConnected() {
        return member != null;
    }

    /** The next {@link #get} connects again. */
    @Override
    public void close() {
        CloseHelper.quietClose(member);
        member = null;
    }
}
