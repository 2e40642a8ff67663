package io.stele.transport.client;

import io.stele.transport.tls.CertificateExpiry;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a {@link FrontEnd} knows of its node.
 *
 * @param link the way to the node
 * @param clusterId the node's cluster
 * @param memberId the node's member
 * @param memberName its name
 * @param serverVersion version of the server
 * @param requestBytesMax longest request
 * @param electionTimeoutMs how long a follower waits for its leader
 * @param settings what an operator decides
 * @param log one line for people
 * @param certificates the TLS certificates that are in use now
 */
public record FrontEndContext(
        LocalLink link,
        long clusterId,
        long memberId,
        String memberName,
        String serverVersion,
        int requestBytesMax,
        int electionTimeoutMs,
        FaceSettings settings,
        Consumer<String> log,
        Supplier<List<CertificateExpiry>> certificates) {

    /** For a node without TLS. */
    @SuppressWarnings("checkstyle:ParameterNumber")
    public FrontEndContext(
            LocalLink link,
            long clusterId,
            long memberId,
            String memberName,
            String serverVersion,
            int requestBytesMax,
            int electionTimeoutMs,
            FaceSettings settings,
            Consumer<String> log) {
        this(
                link,
                clusterId,
                memberId,
                memberName,
                serverVersion,
                requestBytesMax,
                electionTimeoutMs,
                settings,
                log,
                List::of);
    }
}
