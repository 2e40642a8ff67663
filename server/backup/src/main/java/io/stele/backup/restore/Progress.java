package io.stele.backup.restore;

/** Is told often how far a long step is. It may throw to cancel the work. */
@FunctionalInterface
public interface Progress {
    Progress NONE = (step, done, total) -> {};

    void report(String step, long done, long total);
}
