package io.stele.client;

/** Options of a put. Immutable: each {@code with} method returns a modified copy. */
public record PutOptions(long lease, boolean previous, boolean ignoreValue, boolean ignoreLease) {
    public static final PutOptions DEFAULT = new PutOptions(0, false, false, false);

    /** Attaches the key to this lease. A put without a lease detaches the key. */
    public PutOptions withLease(long value) {
        return new PutOptions(value, previous, ignoreValue, ignoreLease);
    }

    /** Returns the previous pair in the result. */
    public PutOptions withPrevious() {
        return new PutOptions(lease, true, ignoreValue, ignoreLease);
    }

    /** Keeps the current value, to change only the lease. The value passed must be empty. */
    public PutOptions withIgnoreValue() {
        return new PutOptions(lease, previous, true, ignoreLease);
    }

    /** Keeps the current lease. */
    public PutOptions withIgnoreLease() {
        return new PutOptions(lease, previous, ignoreValue, true);
    }
}
