package io.stele.transport.frontend;

import io.stele.transport.server.connection.LocalLink;
import io.stele.transport.server.port.FrontEndSettings;
import io.stele.transport.tls.CertificateExpiry;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a {@link FrontEnd} needs to know about its node.
 *
 * @param link the in-process connection to the node
 * @param clusterId the cluster's ID
 * @param memberId the member's ID
 * @param memberName the member's name
 * @param serverVersion the server's version
 * @param requestBytesMax the request limit
 * @param electionTimeoutMs the election timeout
 * @param settings the operator's settings
 * @param log writes one line to the server's log
 * @param certificates the TLS certificates that are in use now
 * @param advertisedUrls the client URLs that the member advertises
 * @param lacksState whether the member refuses clients until it has caught up; any thread may ask
 * @param followsEtcd whether the member refuses clients until it has taken over from etcd; any thread may ask
 */
public record FrontEndContext(
        LocalLink link,
        long clusterId,
        long memberId,
        String memberName,
        String serverVersion,
        int requestBytesMax,
        int electionTimeoutMs,
        FrontEndSettings settings,
        Consumer<String> log,
        Supplier<List<CertificateExpiry>> certificates,
        List<String> advertisedUrls,
        BooleanSupplier lacksState,
        BooleanSupplier followsEtcd) {}
