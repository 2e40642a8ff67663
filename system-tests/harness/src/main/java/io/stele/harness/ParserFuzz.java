package io.stele.harness;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.harness.platform.Allocation;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Gives a parser seeded mutations of valid inputs, and inputs in which one part is repeated up to a great length.
 *
 * <p>The parser must accept each input, or refuse it with its own exception and a short message. The bytes that it
 * allocates must not grow faster than the input. A parser that is slow without allocating runs into the test's timeout.
 * {@code -Dstele.seed} draws other inputs.
 */
public final class ParserFuzz {
    private static final int MESSAGE_LENGTH_MAX = 2500;
    private static final long SHORT_INPUT_BYTES_MAX = 16 << 20;
    /** A long input is compared with one that is this many times shorter. */
    private static final int GROWTH = 8;
    /** For each byte of the long input, because the shorter one may be refused at an earlier step. */
    private static final int SLACK_BYTES = 64;

    /** Parts of the grammars, one character for each byte. A repetition's number replaces {@code $}. */
    private static final List<String> TOKENS = List.of(
            ("0|1|9|.0|e999999999|e-999999999|-|_|a|A|1s| |\t|\n|\r\n|#|,|:|/|../|%41|%|&|=|\"|'|\\|\\u0031|\\U99999999"
                            + "|[|]|{|}|(|null|{\"a\":|[],|\"k$\":1,|k$: 1\n|k$=1&|k$,"
                            + "|- |? |&a |*a |*a,|<<: *a\n|---\n"
                            + "|!!int |!!float |!!binary |!!set |!!omap |0x|:0|\0|\377"
                            + "|\177\377\377\377|\377\377\377\177"
                            + "|0\200|0\204\177\377\377\377|\360\237\230\200")
                    .split("\\|", -1));

    private final long seed = Long.getLong("stele.seed", 1);
    private final Class<? extends Exception> refusal;
    private final Parser parser;

    /** The code under test. */
    public interface Parser {
        void parse(byte[] input) throws Exception;
    }

    /** {@code refusal} is what the parser throws for bad input; null if it throws nothing. */
    public ParserFuzz(Class<? extends Exception> refusal, Parser parser) {
        this.refusal = refusal;
        this.parser = parser;
    }

    public static List<byte[]> utf8(String... texts) {
        return Stream.of(texts).map(text -> text.getBytes(UTF_8)).toList();
    }

    /** Starts from inputs that the parser accepts, and lets them grow to {@code length} bytes. */
    public void check(List<byte[]> valid, int length) throws Exception {
        for (byte[] input : valid) {
            parser.parse(input);
        }
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < Tier.count(500, 10_000); i++) {
            byte[] input = mutate(valid.get(i % valid.size()), random);
            if (exceeds(input, SHORT_INPUT_BYTES_MAX)) {
                throw failure("allocates over " + SHORT_INPUT_BYTES_MAX + " bytes", input, null);
            }
        }
        for (int i = 0; i < Tier.count(20, 300); i++) {
            checkGrowth(repetition(valid.get(i % valid.size()), random), length);
        }
    }

    /** {@code inputs} gives inputs of one shape, and of about the length that it is asked for. */
    public void checkGrowth(IntFunction<byte[]> inputs, int length) {
        long bytesMax = 2 * GROWTH * allocated(inputs.apply(length / GROWTH)) + (long) SLACK_BYTES * length;
        byte[] input = inputs.apply(length);
        if (exceeds(input, bytesMax)) {
            throw failure("allocates " + allocated(input) + " bytes, and not at most " + bytesMax + ",", input, null);
        }
    }

    /** The input with one to three changes. */
    public static byte[] mutate(byte[] valid, SplittableRandom random) {
        StringBuilder text = new StringBuilder(new String(valid, ISO_8859_1));
        for (int count = 1 + random.nextInt(3); count > 0 && !text.isEmpty(); count--) {
            int at = random.nextInt(text.length());
            switch (random.nextInt(8)) {
                case 0, 1 -> text.setCharAt(at, (char) random.nextInt(256));
                case 2, 3 -> text.setCharAt(at, (char) (text.charAt(at) ^ (1 << random.nextInt(Byte.SIZE))));
                case 4 -> text.delete(at, at + 1 + random.nextInt(random.nextBoolean() ? 4 : text.length()));
                case 5 -> text.insert(at, part(text.toString(), random.nextInt(text.length()), random));
                case 6 -> text.insert(at, token(random));
                default -> {
                    String token = token(random);
                    text.replace(at, at + token.length(), token);
                }
            }
        }
        return text.toString().getBytes(ISO_8859_1);
    }

    /** Repeats a token or a part of the input. Half of the shapes repeat a later part too, which can nest them. */
    private static IntFunction<byte[]> repetition(byte[] valid, SplittableRandom random) {
        String text = new String(valid, ISO_8859_1);
        int first = random.nextInt(text.length());
        int second = random.nextInt(first, text.length());
        String opener = random.nextBoolean() ? token(random) : part(text, first, random);
        String closer = random.nextBoolean() ? "" : part(text, second, random);
        return length -> {
            int count = (length - text.length())
                    / (opener + closer).replace("$", "0000000").length();
            StringBuilder input = new StringBuilder(length).append(text, 0, first);
            if (opener.contains("$")) {
                for (int i = 0; i < count; i++) {
                    input.append(opener.replace("$", Integer.toString(i)));
                }
            } else {
                input.append(opener.repeat(count));
            }
            input.append(text, first, second).append(closer.repeat(count)).append(text, second, text.length());
            return input.toString().getBytes(ISO_8859_1);
        };
    }

    private static String token(SplittableRandom random) {
        return TOKENS.get(random.nextInt(TOKENS.size()));
    }

    private static String part(String text, int from, SplittableRandom random) {
        return text.substring(from, Math.min(text.length(), from + 1 + random.nextInt(1 << random.nextInt(7))));
    }

    /** The first run may load classes, so a second one decides. */
    private boolean exceeds(byte[] input, long bytesMax) {
        long firstBytes = allocated(input);
        return firstBytes > bytesMax && allocated(input) > bytesMax;
    }

    private long allocated(byte[] input) {
        long before = Allocation.bytes();
        try {
            parser.parse(input);
        } catch (Exception | StackOverflowError | AssertionError e) {
            if (refusal == null || !refusal.isInstance(e)) {
                throw failure("fails", input, e);
            }
            if (e.getMessage() == null || e.getMessage().length() > MESSAGE_LENGTH_MAX) {
                throw failure("has no short message", input, null);
            }
        }
        return Allocation.bytes() - before;
    }

    private AssertionError failure(String what, byte[] input, Throwable cause) {
        String start = HexFormat.of().formatHex(Arrays.copyOf(input, Math.min(input.length, 600)));
        return new AssertionError(
                "seed " + seed + ": the parser " + what + " for " + input.length + " bytes that begin " + start, cause);
    }
}
