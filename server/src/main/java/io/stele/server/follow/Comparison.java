package io.stele.server.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.protocol.PrintableText;
import io.stele.transport.source.KeySource;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.source.SourceKey;
import io.stele.transport.source.SourceMember;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Compares all keys of the two clusters at one revision, a page at a time. Neither has to stop. */
public final class Comparison {
    private Comparison() {}

    /** Returns a line that says what agrees. Throws a {@link KeySourceException} at the first difference. */
    public static String run(Clusters clusters) throws IOException {
        try (AnyMember<SteleMember> stele = clusters.steleMember();
                AnyMember<SourceMember> etcd = clusters.etcdMember()) {
            long revision = Math.min(stele.get().state().revision(), etcd.get().revision());
            Clusters.Access access = clusters.etcd();
            try (KeySource source = clusters.provider().open(etcd.endpoint(), access.user(), revision, access.tls())) {
                return "etcd and Stele have the same " + compare(source, stele.get(), revision) + " keys at revision "
                        + revision;
            }
        }
    }

    /** Compares the first page, if etcd has Stele's revision, so that nothing is copied from another etcd. */
    static void sample(Clusters clusters, AnyMember<SourceMember> etcd, SteleMember stele) throws IOException {
        long revision = stele.awaitReplies().revision();
        if (revision > etcd.get().revision() || revision < etcd.get().compactRevision(-1)) {
            return;
        }
        Clusters.Access access = clusters.etcd();
        List<SourceKey> expected = new ArrayList<>();
        boolean hasMore;
        try (KeySource source = clusters.provider().open(etcd.endpoint(), access.user(), revision, access.tls())) {
            hasMore = source.next(expected::add);
        } catch (KeySourceException e) { // this member has just accepted the same credentials, so it may pass
            throw new IOException(e.getMessage(), e);
        }
        comparePage(expected, stele.keys(new byte[1], revision, expected.size() + (hasMore ? 0 : 1)), revision);
    }

    private static long compare(KeySource etcd, SteleMember stele, long revision) throws IOException {
        byte[] from = new byte[1];
        long count = 0;
        for (boolean hasMore = true; hasMore; ) {
            List<SourceKey> expected = new ArrayList<>();
            hasMore = etcd.next(expected::add);
            comparePage(expected, stele.keys(from, revision, expected.size() + (hasMore ? 0 : 1)), revision);
            if (hasMore) {
                byte[] last = bytes(expected.get(expected.size() - 1).key());
                from = Arrays.copyOf(last, last.length + 1);
            }
            count += expected.size();
        }
        return count;
    }

    private static void comparePage(List<SourceKey> expected, List<SourceKey> found, long revision) {
        for (int i = 0; i < Math.max(expected.size(), found.size()); i++) {
            SourceKey inEtcd = i < expected.size() ? expected.get(i) : null;
            SourceKey inStele = i < found.size() ? found.get(i) : null;
            if (inEtcd == null || !inEtcd.equals(inStele)) {
                throw new KeySourceException("the clusters differ at revision " + revision + ": etcd has "
                        + describe(inEtcd) + " where Stele has " + describe(inStele) + "; check --endpoints"
                        + Follower.BEGIN_AGAIN);
            }
        }
    }

    private static String describe(SourceKey key) {
        return key == null
                ? "no further key"
                : "'" + PrintableText.of(new String(bytes(key.key()), UTF_8)) + "' (version " + key.version()
                        + " of revision " + key.modRevision() + ", "
                        + key.value().remaining() + " bytes)";
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
