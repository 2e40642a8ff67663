package io.stele.gateway.grpc;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Collects what the gRPC server logs until this is closed. */
public final class LoggedFaults extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger(GrpcConnection.class.getName());
    private final List<String> lines = new CopyOnWriteArrayList<>();

    public LoggedFaults() {
        logger.addHandler(this);
    }

    public List<String> lines() {
        return List.copyOf(lines);
    }

    @Override
    public void publish(LogRecord line) {
        lines.add(line.getMessage() + ": " + line.getThrown());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
    }
}
