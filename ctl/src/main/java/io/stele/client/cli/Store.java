package io.stele.client.cli;

import java.util.List;
import java.util.function.Consumer;

/**
 * The server as commands see it. Each call returns a reply, or throws a {@link CliException} with a one-line message.
 * {@link ClientStore} implements it, and tests use an in-memory fake.
 */
interface Store extends AutoCloseable {
    Reply.Put put(Operation.Put operation);

    Reply.Range range(Operation.Range operation);

    /** Passes on a range's pairs as they arrive, with a bounded buffer. */
    void stream(Operation.Range operation, Consumer<Reply.Pair> pairs);

    Reply.Delete delete(Operation.Delete operation);

    Reply.Txn txn(List<Comparison> comparisons, List<Operation> success, List<Operation> failure);

    Reply.Done compact(long revision, boolean physical);

    /** Starts a watch and returns at once. Replies arrive in order, one at a time, until one reports the end. */
    void watch(Operation.Watch operation, Consumer<Reply.Watched> replies);

    /** Requests a progress notification for all watches. */
    void requestProgress();

    Reply.Status status();

    Reply.FeatureLevels featureLevels();

    Reply.Members members(boolean linearizable);

    Reply.Members memberAdd(List<String> peerUrls, boolean learner);

    Reply.Members memberAddAutoPromoted(List<String> peerUrls);

    Reply.Members memberReplace(long id, List<String> peerUrls, List<String> clientUrls);

    Reply.Members memberRemove(long id);

    Reply.Members memberUpdate(long id, List<String> peerUrls);

    Reply.Members memberPromote(long id);

    Reply.Done moveLeader(long target);

    Reply.Alarms alarms();

    Reply.Alarms disarm(Reply.Alarm alarm);

    Reply.Downgrade downgrade(int action, String target);

    Reply.Done defragment();

    Reply.HashKv hashKv(long revision);

    Users users();

    Indexes indexes();

    /** The data of the status page as JSON; needs root. */
    String diagnostics();

    /** Streams a snapshot chunk by chunk. An exception from the sink aborts it. */
    void snapshot(SnapshotSink taker);

    /** Receives a snapshot's chunks, with the bytes so far and an estimate of the rest. */
    @FunctionalInterface
    interface SnapshotSink {
        void take(byte[] bytes, long length, long remaining);
    }

    Reply.Lease leaseGrant(long ttl);

    Reply.Done leaseRevoke(long id);

    Reply.Lease leaseKeepAlive(long id);

    Reply.LeaseTime leaseTimeToLive(long id, boolean keys);

    Reply.Leases leases();

    /** Creates a claim on a lock. */
    Claim lock(String name, long ttl);

    /** Creates a claim on an election's leadership. */
    Claim campaign(String election, String proposal, long ttl);

    /** Reports each leader and each of its proclamations from now on. */
    void observe(String election, Consumer<Reply.Range> leaders);

    @Override
    void close();

    /**
     * Creates a store, which may connect on first use. With numbered writes, an abandoned write cannot take effect
     * after a later one. That costs a session, which the first write opens.
     */
    @FunctionalInterface
    interface Connector {
        Store connect(
                List<String> endpoints,
                Security security,
                long dialTimeoutNs,
                long commandTimeoutNs,
                boolean isNumbered);
    }
}
