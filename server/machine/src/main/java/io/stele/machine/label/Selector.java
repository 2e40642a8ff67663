package io.stele.machine.label;

import java.util.List;
import org.agrona.DirectBuffer;

/** A Kubernetes label selector: requirements that must all hold. An empty one matches everything. Immutable. */
public final class Selector {
    public static final int LENGTH_MAX = 16 * 1024;
    public static final int REQUIREMENTS_MAX = 128;
    /** Of all requirements together. */
    public static final int VALUES_MAX = 1024;

    private static final int REQUIREMENT_BYTES = 96;
    private static final int VALUE_BYTES = 28;

    private final List<Requirement> requirements;

    Selector(List<Requirement> requirements) {
        this.requirements = List.copyOf(requirements);
    }

    public static Selector parse(DirectBuffer buffer, int offset, int length) throws InvalidSelectorException {
        if (length > LENGTH_MAX) {
            throw new InvalidSelectorException("it is longer than " + LENGTH_MAX + " bytes");
        }
        byte[] text = new byte[length];
        buffer.getBytes(offset, text);
        return new SelectorParser(text).parse();
    }

    public List<Requirement> requirements() {
        return requirements;
    }

    public boolean matches(Labels labels) {
        for (int i = 0; i < requirements.size(); i++) {
            if (!requirements.get(i).matches(labels)) {
                return false;
            }
        }
        return true;
    }

    /** An estimate, for memory budgets. */
    public int heapBytes() {
        int bytes = REQUIREMENT_BYTES;
        for (Requirement requirement : requirements) {
            bytes += REQUIREMENT_BYTES + requirement.name().length;
            for (int i = 0; i < requirement.valueCount(); i++) {
                bytes += VALUE_BYTES + requirement.value(i).length;
            }
        }
        return bytes;
    }
}
