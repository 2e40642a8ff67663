package io.stele.server.node.watch;

/** Compares event positions: a revision and a sub-revision. */
final class Position {
    private Position() {}

    static boolean isBefore(long main, int sub, long otherMain, int otherSub) {
        return main < otherMain || (main == otherMain && sub < otherSub);
    }
}
