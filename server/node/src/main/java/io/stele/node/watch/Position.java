package io.stele.node.watch;

/** The position of an event: a revision and a sub-revision. */
record Position(long main, int sub) implements Comparable<Position> {
    static final Position FIRST = new Position(0, 0);

    static boolean isBefore(long main, int sub, long otherMain, int otherSub) {
        return main < otherMain || (main == otherMain && sub < otherSub);
    }

    @Override
    public int compareTo(Position other) {
        return main == other.main ? Integer.compare(sub, other.sub) : Long.compare(main, other.main);
    }
}
