package io.stele.transport.frontend;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Sends typical requests of one protocol over one connection, so that the JVM compiles the code that serves them. */
public interface SampleClient {
    /** Completes the protocol's handshake, and starts a watch on some of the keys that {@link #call} writes. */
    void open(InputStream in, OutputStream out) throws IOException;

    /** Sends {@code count} requests together and waits for their replies; returns how many succeeded. */
    int call(int count) throws IOException;
}
