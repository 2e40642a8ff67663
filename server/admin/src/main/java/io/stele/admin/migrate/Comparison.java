package io.stele.admin.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.protocol.PrintableText;
import io.stele.protocol.codec.FollowAction;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.source.SourceKey;
import io.stele.transport.source.SourceMember;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Compares all keys of the two clusters at one revision, a page at a time. Neither has to stop. Stele's page is read
 * first, and bounds etcd's range, because etcd counts all keys up to a range's end while its writes wait.
 */
public final class Comparison {
    private static final long PAGE_BYTES = 4L * 1024 * 1024;
    private static final int PAGE_KEYS_FIRST = 64;
    private static final int PAGE_KEYS_MAX = 10_000;
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_MS = 100;
    private static final RequestSizes.Pass UNUSED = (revision, keyLength, valueLength) -> {};

    private final SourceMember etcd;
    private final SteleMember stele;
    private final long revision;
    private final RequestSizes.Pass sizes;
    private byte[] from = new byte[1];
    private int pageKeys = PAGE_KEYS_FIRST;
    private long keyCount;

    private Comparison(SourceMember etcd, SteleMember stele, long revision, RequestSizes.Pass sizes) {
        this.etcd = etcd;
        this.stele = stele;
        this.revision = revision;
        this.sizes = sizes;
    }

    /**
     * Compares at etcd's present revision, and returns a line that says what agrees. Throws a {@link
     * KeySourceException} at the first difference, or if Stele does not reach that revision soon.
     */
    public static String run(Clusters clusters) throws IOException, InterruptedException {
        try (AnyMember<SteleMember> stele = clusters.steleMember();
                AnyMember<SourceMember> etcd = clusters.etcdMember()) {
            long reached = stele.get().state().revision(); // first, or a mirror could take it past etcd's
            long revision = etcd.get().revision();
            if (reached > revision) {
                throw new KeySourceException("Stele is at revision " + reached + ", and etcd only at " + revision
                        + "; check --endpoints and --stele-endpoints");
            }
            for (long endNs = System.nanoTime() + PATIENCE_NS; reached < revision; ) {
                if (System.nanoTime() - endNs >= 0) {
                    throw new KeySourceException("Stele is behind: it is at revision " + reached + ", and etcd at "
                            + revision + "; check that 'stele migrate follow' runs, and let it catch up");
                }
                Thread.sleep(POLL_MS);
                reached = stele.get().call(FollowAction.REPORT, 0).revision();
            }
            return run(etcd.get(), stele.get(), revision, UNUSED);
        }
    }

    /** Likewise at a revision that both have. {@code sizes} gets each key. */
    static String run(SourceMember etcd, SteleMember stele, long revision, RequestSizes.Pass sizes) throws IOException {
        Comparison comparison = new Comparison(etcd, stele, revision, sizes);
        boolean hasMore = true;
        while (hasMore) {
            hasMore = comparison.nextPage();
        }
        return "etcd and Stele have the same " + comparison.keyCount + " keys at revision " + revision;
    }

    /** Compares the first page, if etcd has Stele's revision, so that nothing is copied from another etcd. */
    static void sample(SourceMember etcd, SteleMember stele) throws IOException {
        long revision = stele.awaitReplies().revision();
        if (revision <= etcd.revision() && revision >= etcd.compactRevision(-1)) {
            new Comparison(etcd, stele, revision, UNUSED).nextPage();
        }
    }

    /** One more key is read from Stele: it ends this page, and begins the next. False after the last page. */
    private boolean nextPage() throws IOException {
        List<SourceKey> found = stele.keys(from, revision, pageKeys + 1);
        boolean hasMore = found.size() > pageKeys;
        byte[] end = hasMore ? bytes(found.get(pageKeys).key()) : new byte[1];
        List<SourceKey> page = hasMore ? found.subList(0, pageKeys) : found;
        comparePage(etcd.keys(from, end, revision, page.size() + 1), page, revision);
        long pageBytes = 1;
        for (SourceKey key : page) {
            sizes.onPut(key.modRevision(), key.key().remaining(), key.value().remaining());
            pageBytes += key.key().remaining() + key.value().remaining();
        }
        keyCount += page.size();
        from = end;
        long fitting = PAGE_BYTES * pageKeys / pageBytes;
        pageKeys = (int) Math.max(1, Math.min(Math.min(PAGE_KEYS_MAX, 2L * pageKeys), fitting));
        return hasMore;
    }

    private static void comparePage(List<SourceKey> expected, List<SourceKey> found, long revision) {
        for (int i = 0; i < Math.max(expected.size(), found.size()); i++) {
            SourceKey inEtcd = i < expected.size() ? expected.get(i) : null;
            SourceKey inStele = i < found.size() ? found.get(i) : null;
            if (inEtcd == null || !inEtcd.equals(inStele)) {
                throw new KeySourceException("the clusters differ at revision " + revision + ": etcd has "
                        + describe(inEtcd) + " where Stele has " + describe(inStele) + "; check --endpoints"
                        + Mirror.BEGIN_AGAIN);
            }
        }
    }

    private static String describe(SourceKey key) {
        return key == null
                ? "no key"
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
