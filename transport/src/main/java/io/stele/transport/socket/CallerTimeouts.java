package io.stele.transport.socket;

/** What both sides of a native connection assume about SetTimeout. */
public final class CallerTimeouts {
    /** The client rounds a timeout up by at most this fraction of it, and repeats it after this fraction. */
    public static final int STEPS = 32;

    private CallerTimeouts() {}
}
