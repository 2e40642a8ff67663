package io.stele.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A candidate may have empty entries of a high term, from a bootstrap that the other members have forgotten. */
final class ForeignLogTest {
    @ParameterizedTest
    @CsvSource({"PRE_VOTE, 1, true", "VOTE, 1, true", "PRE_VOTE, 3, false", "VOTE, 3, false"})
    void shouldRefuseACandidateWhoseLogEndsBeforeTheCommitIndex(MessageType type, long lastIndex, boolean refuses) {
        Cluster cluster = Cluster.ofVoters(3, id -> Cluster.config(id).checkQuorum(false));
        cluster.cutOff(3);
        cluster.elect(1);
        cluster.member(1).propose("acknowledged");
        cluster.ticks(2);
        assertEquals(2, cluster.raft(2).commitIndex());

        cluster.raft(2).step(new Message().reset(type, 3, 2, 5).log(lastIndex, 4));
        cluster.work(cluster.member(2));

        List<Packet> replies = cluster.inFlight();
        assertEquals(1, replies.size());
        assertEquals(refuses, replies.get(0).message().refused());
    }
}
