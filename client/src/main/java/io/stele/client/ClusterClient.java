package io.stele.client;

import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.request.Call;
import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.request.ClientCore;
import io.stele.protocol.codec.MemberOperation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Lists and changes the members of the cluster. */
public final class ClusterClient {

    private final ClientCore client;
    private final CallOptions callOptions;

    ClusterClient(ClientCore client) {
        this(client, CallOptions.DEFAULT);
    }

    private ClusterClient(ClientCore client, CallOptions callOptions) {
        this.client = client;
        this.callOptions = callOptions;
    }

    /** Returns a client whose calls have this timeout. See {@link KvClient#withTimeout}. */
    public ClusterClient withTimeout(Duration timeout) {
        return new ClusterClient(client, callOptions.withTimeout(timeout));
    }

    /** Lists the members with a linearizable read. */
    public CompletableFuture<MemberListResult> members() {
        return list(client.writer().memberList(true), false);
    }

    /** Lists the members from the connected member's state. Needs no quorum, but may be stale. */
    public CompletableFuture<MemberListResult> membersAsKnown() {
        return list(client.writer().memberList(false), false);
    }

    /** Adds a member; start its process afterwards. A learner replicates data but does not vote. */
    public CompletableFuture<MemberListResult> add(List<String> peerUrls, boolean asLearner) {
        return change(asLearner ? MemberOperation.ADD_LEARNER : MemberOperation.ADD, 0, peerUrls);
    }

    /**
     * Adds a learner that the leader promotes once it has caught up; start its process afterwards. Needs feature level
     * 3.
     */
    public CompletableFuture<MemberListResult> addAutoPromoted(List<String> peerUrls) {
        return change(MemberOperation.ADD_AUTO_PROMOTED, 0, peerUrls);
    }

    /**
     * Adds a read replica: a learner that serves clients as a follower does, and that nothing promotes by itself. Start
     * its process afterwards. Needs feature level 6.
     */
    public CompletableFuture<MemberListResult> addReplica(List<String> peerUrls) {
        return change(MemberOperation.ADD_REPLICA, 0, peerUrls);
    }

    /** The IDs of the learners that are read replicas, from the connected member's state. */
    public CompletableFuture<Set<Long>> replicaIds() {
        return client.start(
                Call.of(client, client.writer().memberList(false), false, ReplyReader::replicaIds), callOptions);
    }

    /**
     * The IDs of the read replicas that are standbys, from the connected member's state. A standby has the cluster's
     * keys, and so may become a voter. Below feature level 8 there are none.
     */
    public CompletableFuture<Set<Long>> standbyIds() {
        return client.start(
                Call.of(client, client.writer().memberList(false), false, ReplyReader::standbyIds), callOptions);
    }

    /**
     * Removes a member and adds a learner, atomically; start its process afterwards, with an empty data directory. The
     * leader promotes it once it has caught up, unless the old member was an ordinary learner or a replica, which
     * the new one then is too. Fails without a change unless a majority of the other voters is running. Needs feature
     * level 3.
     *
     * @param peerUrls of the new member; may be those of the old one
     * @param clientUrls listed for the new member until it has started and published its own; may be empty
     * @return a result whose {@link MemberListResult#changed} is the new member
     */
    public CompletableFuture<MemberListResult> replace(long memberId, List<String> peerUrls, List<String> clientUrls) {
        return change(MemberOperation.REPLACE, memberId, peerUrls, clientUrls);
    }

    /** Promotes a learner or a standby to a voting member. A plain read replica is refused. */
    public CompletableFuture<MemberListResult> promote(long memberId) {
        return change(MemberOperation.PROMOTE, memberId, List.of());
    }

    /**
     * Makes a voter a standby: a read replica that can be promoted again. The member keeps running, with its data and
     * its clients. Fails without a change unless a majority of the other voters is running. Needs feature level 8.
     */
    public CompletableFuture<MemberListResult> demote(long memberId) {
        return change(MemberOperation.DEMOTE, memberId, List.of());
    }

    /** Removes a voter or a learner from the cluster permanently. The result lists the remaining members. */
    public CompletableFuture<MemberListResult> remove(long memberId) {
        return change(MemberOperation.REMOVE, memberId, List.of());
    }

    /** Changes a member's peer URLs. */
    public CompletableFuture<MemberListResult> update(long memberId, List<String> peerUrls) {
        return change(MemberOperation.UPDATE, memberId, peerUrls);
    }

    private CompletableFuture<MemberListResult> change(
            MemberOperation operation, long memberId, List<String> peerUrls) {
        return change(operation, memberId, peerUrls, List.of());
    }

    private CompletableFuture<MemberListResult> change(
            MemberOperation operation, long memberId, List<String> peerUrls, List<String> clientUrls) {
        return list(client.writer().memberChange(operation, memberId, peerUrls, clientUrls), true);
    }

    private CompletableFuture<MemberListResult> list(byte[] request, boolean isWrite) {
        return client.start(Call.of(client, request, isWrite, ReplyReader::members), callOptions);
    }
}
