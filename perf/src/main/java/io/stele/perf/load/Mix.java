package io.stele.perf.load;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Operations and their shares. Each has a lane, which is its place in {@link #operations}. */
public final class Mix {
    private final List<Operation> operations;
    private final double[] shares;

    /** The weights need not add up to anything, but one must be positive. */
    public Mix(Map<Operation, Double> weights) {
        operations = weights.keySet().stream().sorted().toList();
        double sum = operations.stream().mapToDouble(weights::get).sum();
        shares =
                operations.stream().mapToDouble(each -> weights.get(each) / sum).toArray();
    }

    public static Mix of(Operation operation) {
        return new Mix(Map.of(operation, 1.0));
    }

    public List<Operation> operations() {
        return operations;
    }

    public List<String> lanes() {
        return operations.stream().map(Operation::label).toList();
    }

    public boolean has(Operation operation) {
        return operations.contains(operation);
    }

    public boolean writes() {
        return operations.stream().anyMatch(Operation::writes);
    }

    public boolean needsData() {
        return operations.stream().anyMatch(Operation::needsData);
    }

    /** What the average operation adds to a store's size. */
    public double storedBytes(int keyLength, int valueLength) {
        return IntStream.range(0, shares.length)
                .mapToDouble(lane -> shares[lane] * operations.get(lane).storedBytes(keyLength, valueLength))
                .sum();
    }

    /** A lane, from any random number. */
    int pick(long random) {
        double rest = LoadKeys.fraction(random);
        int lane = 0;
        while (lane < shares.length - 1 && rest >= shares[lane]) {
            rest -= shares[lane++];
        }
        return lane;
    }

    @Override
    public String toString() {
        return IntStream.range(0, shares.length)
                .mapToObj(lane -> String.format(
                        Locale.ROOT, "%s %.3g %%", operations.get(lane).label(), 100 * shares[lane]))
                .collect(Collectors.joining(", "));
    }
}
