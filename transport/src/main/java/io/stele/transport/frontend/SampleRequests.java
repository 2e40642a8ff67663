package io.stele.transport.frontend;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.SplittableRandom;

/** The mix that a {@link SampleClient} sends. It begins with one request of each kind, on a watched key. */
public final class SampleRequests {
    /** The operation of a request. */
    public enum Kind {
        PUT,
        GET,
        /** A page of the keys from one key to {@link #END}. */
        LIST,
        /** Compares a key's revision, and writes or reads the key. */
        TXN,
        DELETE,
        LEASE_GRANT
    }

    /** The keys from here to {@link #END} are watched: about one in eight. */
    public static final String WATCHED = "/warm-up/8";

    public static final String END = "/warm-up0";
    public static final int LIST_LIMIT = 5;
    public static final int LEASE_TTL = 60;

    private static final int FIRST_KEY = 1000;
    private static final int KEY_COUNT = 8000;
    private static final int[] VALUE_LENGTHS = {16, 64, 64, 256, 256, 256, 256, 700, 700, 2048, 2048, 9000};

    private static final Kind[] KINDS = Kind.values();

    private final SplittableRandom random;
    private int count;

    public SampleRequests(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Call it once for each request, after {@link #nextKey}. */
    public Kind nextKind() {
        if (count < KINDS.length) {
            return KINDS[count++];
        }
        int percent = random.nextInt(100);
        if (percent < 60) {
            return Kind.PUT;
        }
        if (percent < 92) {
            return percent < 78 ? Kind.GET : Kind.TXN;
        }
        return percent < 96 ? Kind.LIST : percent < 99 ? Kind.DELETE : Kind.LEASE_GRANT;
    }

    public byte[] nextKey() {
        return (count < KINDS.length ? WATCHED : "/warm-up/" + (FIRST_KEY + random.nextInt(KEY_COUNT)))
                .getBytes(US_ASCII);
    }

    public byte[] nextValue() {
        return new byte[VALUE_LENGTHS[random.nextInt(VALUE_LENGTHS.length)]];
    }
}
