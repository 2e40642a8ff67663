package io.stele.transport.socket;

/**
 * What both sides of a native connection assume about SetTimeout.
 *
 * @since 0.9.0
 */
public final class CallerTimeouts {
    /** The first version of the protocol with SetTimeout and Busy. */
    public static final int SCHEMA_VERSION_MIN = 6;

    /** The client rounds a timeout up by at most this fraction of it, and repeats it after this fraction. */
    public static final int STEPS = 32;

    private CallerTimeouts() {}
}
