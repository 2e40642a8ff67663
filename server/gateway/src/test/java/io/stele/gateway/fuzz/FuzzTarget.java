package io.stele.gateway.fuzz;

import java.io.IOException;
import java.util.List;

/** A decoder that runs before authentication. It may refuse any input, but throws or fails an assertion for none. */
public interface FuzzTarget extends AutoCloseable {
    /** Valid inputs to start from. */
    List<byte[]> seeds();

    void accept(byte[] input) throws IOException;

    /** Checks that no input has done lasting harm. */
    @Override
    default void close() throws IOException {}
}
