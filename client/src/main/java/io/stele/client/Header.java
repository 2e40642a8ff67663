package io.stele.client;

import java.util.Optional;

/**
 * Identifies the responding member, and the store revision and Raft term of the response.
 *
 * @param timings server-side latency by stage; present only with {@link KvClient#timed()}
 */
public record Header(long clusterId, long memberId, long revision, long raftTerm, Optional<Timings> timings) {
    /** Creates a header without timings. */
    public Header(long clusterId, long memberId, long revision, long raftTerm) {
        this(clusterId, memberId, revision, raftTerm, Optional.empty());
    }
}
