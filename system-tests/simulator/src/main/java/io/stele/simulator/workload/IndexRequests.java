package io.stele.simulator.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.protocol.codec.LabelFormat;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.SelectRequestEncoder;
import io.stele.simulator.message.SimLabels;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.ExpandableArrayBuffer;

/** Makes label queries, and now and then creates or drops an index. */
final class IndexRequests {
    /** Each overlaps some of the others. */
    private static final List<String> PREFIXES = List.of("", "k", "k", "k0", "k00", "x");

    private static final int NAME_COUNT = 2;

    private IndexRequests() {}

    static Call next(long correlationId, SplittableRandom random, long pastRevision, int keyCount) {
        String name = "index" + random.nextInt(NAME_COUNT);
        int choice = random.nextInt(40);
        if (choice == 0) {
            return new RequestWriter().dropIndex(name).call(correlationId, "drop " + name);
        }
        if (choice <= 6) {
            byte[] prefix = PREFIXES.get(random.nextInt(PREFIXES.size())).getBytes(US_ASCII);
            String text = "create " + name + " of '" + Workload.name(prefix) + "'";
            return new RequestWriter()
                    .createIndex(name, prefix, LabelFormat.JSON, SimLabels.POINTER)
                    .call(correlationId, text);
        }
        return select(correlationId, random, random.nextBoolean() ? 0 : pastRevision, keyCount);
    }

    private static Call select(long correlationId, SplittableRandom random, long revision, int keyCount) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        byte[] key = random.nextInt(4) == 0 ? Workload.key(random.nextInt(keyCount)) : "k00".getBytes(US_ASCII);
        byte[] end = rangeEnd(random);
        String selector = SimLabels.selector(random);
        SelectRequestEncoder select = new SelectRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(correlationId)
                .revision(revision)
                .pairLimit(random.nextBoolean() ? 0 : random.nextInt(5));
        select.flags()
                .clear()
                .keysOnly(random.nextInt(5) == 0)
                .countOnly(random.nextInt(8) == 0)
                .serializable(random.nextInt(4) == 0)
                .skipCount(random.nextInt(3) == 0);
        select.putKey(key, 0, key.length).putRangeEnd(end, 0, end.length).selector(selector);
        String text = "select '" + selector + "' from " + Workload.name(key) + " to " + Workload.name(end)
                + " revision " + revision;
        return new Call(correlationId, Arrays.copyOf(buffer.byteArray(), select.limit()), text);
    }

    /** The end of one of the prefixes that contain "k00". */
    static byte[] rangeEnd(SplittableRandom random) {
        return List.of("l", "k1", "k1", "k01").get(random.nextInt(4)).getBytes(US_ASCII);
    }
}
