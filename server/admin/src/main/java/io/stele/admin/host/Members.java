package io.stele.admin.host;

import io.stele.machine.record.MemberRecord;
import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.util.List;

/** The membership, as a quorum confirms it. */
public interface Members {
    List<MemberRecord> list() throws IOException;

    /** Adds a learner that the leader promotes, in place of a member unless that is 0. */
    void add(ListenUrl peerUrl, long replacedId) throws IOException;

    void addReplica(ListenUrl peerUrl) throws IOException;
}
