package io.stele.admin.migrate;

import java.io.IOException;

/**
 * What the steps of a {@link TakeOver} do to the two clusters. After an {@link IOException} another attempt may
 * succeed; a {@code KeySourceException} needs the operator.
 */
interface Parties extends AutoCloseable {
    /** Follows the failure to reach etcd at the start. */
    String IF_STOPPED = ". If all of etcd's members have stopped after an earlier take-over said 'etcd is fenced at"
            + " revision N', and its alarm was not disarmed since, take over with --stopped-at N. Otherwise start"
            + " etcd's members, and run the take-over again";

    /** Whether Stele has taken over. Throws if it serves beside etcd. */
    boolean isDone() throws IOException;

    boolean isReadOnly() throws IOException;

    /**
     * Runs all checks, and leaves Stele close to etcd's revision.
     *
     * @param isStopping whether members of etcd may have been stopped on purpose
     */
    void check(boolean isStopping) throws IOException, InterruptedException;

    void makeReadOnly(boolean isRaised) throws IOException, InterruptedException;

    /**
     * Copies the rest from the read-only etcd, and returns a guard for what Stele has then.
     *
     * @param isStopping whether it is too late to refuse what has changed since the checks
     */
    ReadOnlyGuard copyRest(boolean isStopping) throws IOException, InterruptedException;

    /** Throws if a port of {@code --endpoints} is open. */
    void requireStopped();

    /** Makes Stele serve. False if it has another revision. */
    boolean serve(long revision) throws IOException;

    @Override
    void close();
}
