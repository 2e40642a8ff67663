package io.stele.perf.load;

/** A store under load: etcd, Stele or a fake. */
public interface Target extends AutoCloseable {
    /** The server's name and version; fails where no endpoint answers. */
    String describe();

    /** Opens one more connection; connections go around the endpoints. */
    Session connect();

    /** Compacts to the current revision. */
    void compact();

    @Override
    void close();
}
