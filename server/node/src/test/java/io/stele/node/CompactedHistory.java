package io.stele.node;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.index.IndexRequests;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.request.RequestType;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.HashKvReplyDecoder;
import io.stele.protocol.codec.HashKvRequestEncoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a history for the sweep, and reads what its compaction must keep. {@link MidSweepFixture} compiles this class
 * against 0.10.0.
 */
final class CompactedHistory {
    private static final String PREFIX = "p/";
    private static final String END = "p0";
    private static final int OPERATIONS_PER_TXN = 20;
    private static final int PAIRS_PER_PAGE = 32;

    private CompactedHistory() {}

    /** Waits for the newest feature level, and creates a label index. */
    static void prepare(SimCluster cluster) {
        Member leader = cluster.leader();
        cluster.until("the feature level", () -> leader.machine().featureLevel() == FeatureLevel.CURRENT);
        String answer = leader.sendNow(IndexRequests.create("pods", PREFIX));
        if (!answer.equals("ok")) {
            throw new AssertionError(answer);
        }
        cluster.until("the index", () -> leader.machine().indexes().catalog().building() == null);
    }

    /**
     * Puts short and long values with changing labels, and deletes keys. Few versions of the first third are
     * overwritten, so the sweep lists them. Later ones are overwritten often, so it rewrites their leaves.
     */
    static void write(Member member, Random random, int operationCount) {
        for (int done = 0; done < operationCount; done += OPERATIONS_PER_TXN) {
            boolean isHot = done > operationCount / 3 && random.nextInt(4) > 0;
            int keyCount = isHot ? 2 * OPERATIONS_PER_TXN : operationCount;
            Request.Operation[] operations = random.ints(0, keyCount)
                    .distinct()
                    .limit(OPERATIONS_PER_TXN)
                    .mapToObj(key -> operation(PREFIX + key, random))
                    .toArray(Request.Operation[]::new);
            ask(member, Request.txn(operations), Reply.Txn.class);
        }
    }

    private static Request.Operation operation(String key, Random random) {
        if (random.nextInt(5) == 0) {
            return Request.delete(key);
        }
        String padding = "v".repeat(random.nextInt(random.nextInt(40) == 0 ? 9000 : 200));
        return Request.put(key, "{\"l\":{\"app\":\"a" + random.nextInt(4) + "\"},\"p\":\"" + padding + "\"}");
    }

    static void compact(Member member, long revision, boolean isPhysical) {
        ask(member, new Request.Compact(revision, isPhysical), Reply.Compact.class);
    }

    /** All keys at a revision. */
    static List<Reply.Pair> pairs(Member member, long revision) {
        List<Reply.Pair> pairs = new ArrayList<>();
        Reply.Range page;
        do {
            String from = pairs.isEmpty() ? PREFIX : pairs.get(pairs.size() - 1).key() + "\0";
            Request range =
                    new Request.Range(from, END, revision, PAIRS_PER_PAGE, 0, 0, 0, 0, 0, 0, false, false, false);
            page = ask(member, range, Reply.Range.class);
            pairs.addAll(page.pairs());
        } while (page.more());
        return pairs;
    }

    /** The keys that the index finds for one label at a revision. */
    static List<String> selected(Member member, long revision) {
        DirectBuffer select = IndexRequests.select(PREFIX, END, "app=a1", revision, 0, IndexRequests.KEYS_ONLY);
        member.send(select, select.capacity());
        return expect(member.awaitReply(), Reply.Range.class).pairs().stream()
                .map(Reply.Pair::key)
                .toList();
    }

    static long hashKv(Member member, long revision) {
        UnsafeBuffer request = AuthRequests.blank(RequestType.HASH_KV);
        new HashKvRequestEncoder()
                .wrap(request, MessageHeaderDecoder.ENCODED_LENGTH)
                .atRevision(revision);
        member.send(request, request.capacity());
        return new HashKvReplyDecoder()
                .wrapAndApplyHeader(member.answerFrame(), 0, new MessageHeaderDecoder())
                .hash();
    }

    /** The keys and the selection at the compact revision and at the newest one, and HashKV, as lines of text. */
    static List<String> describe(Member member) {
        List<String> lines = new ArrayList<>();
        long newest = member.machine().revision();
        for (long revision : new long[] {member.machine().compactRevision(), newest}) {
            lines.add("revision " + revision + " selects " + selected(member, revision));
            for (Reply.Pair pair : pairs(member, revision)) {
                lines.add(pair.key() + " " + pair.create() + " " + pair.mod() + " " + pair.version() + " "
                        + pair.value());
            }
        }
        lines.add("HashKV " + hashKv(member, newest));
        return lines;
    }

    private static <T extends Reply> T ask(Member member, Request request, Class<T> type) {
        return expect(member.ask(request), type);
    }

    private static <T extends Reply> T expect(Reply reply, Class<T> type) {
        if (!type.isInstance(reply)) {
            throw new AssertionError(reply);
        }
        return type.cast(reply);
    }
}
