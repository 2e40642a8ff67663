package io.stele.transport.source;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * One member of the etcd that a cluster follows. After an {@link IOException} another attempt or member may succeed; a
 * {@link KeySourceException} needs the operator.
 */
public interface SourceMember extends AutoCloseable {
    /** Whether authentication is enabled, and the auth revision. */
    record Auth(long revision, boolean isEnabled) {}

    /**
     * Events in their order. A deletion has the version 0.
     *
     * @param isCut whether more events of the last revision may follow
     */
    record Changes(List<SourceKey> events, boolean isCut) {}

    /** An entry of the member list. One that has never started has no name and no client URLs. */
    record Member(long id, String name, boolean isLearner, List<String> clientUrls, List<String> peerUrls) {}

    /** The member that answers, and its release. */
    record Identity(long memberId, String version) {}

    Identity identity() throws IOException;

    /** The newest revision. The read is linearizable, so the member's later answers are at least as new. */
    long revision() throws IOException;

    /** As of the last {@link #revision}. */
    long clusterId();

    Auth auth() throws IOException;

    /** The revision of the last compaction, or {@code known} if none is later. */
    long compactRevision(long known) throws IOException;

    /** The first keys of a range at a revision. An {@code end} of one zero byte leaves the range open. */
    List<SourceKey> keys(byte[] from, byte[] end, long revision, int limit) throws IOException;

    List<Long> leaseIds() throws IOException;

    /** The granted TTLs of those of the leases that still exist. */
    Map<Long, Long> leaseTtls(List<Long> leaseIds) throws IOException;

    /** Begins to watch all keys. */
    void watch(long firstRevision) throws IOException;

    /** The next events of the watch; null if none arrive in time. */
    Changes poll(long timeoutNs) throws IOException;

    void saveSnapshot(Path file) throws IOException;

    List<Member> members() throws IOException;

    /** Raises or disarms the CORRUPT alarm, which makes all members refuse writes, also after a restart. */
    void makeReadOnly(boolean isRaised) throws IOException;

    boolean isReadOnly() throws IOException;

    @Override
    void close();
}
