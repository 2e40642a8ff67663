package io.stele.machine.legacy;

/** Read access to the {@link DowngradeTarget}. */
public interface DowngradeView {
    /** Whether one is announced. */
    boolean isSet();

    /** 0: none. */
    int major();

    int minor();
}
