package io.stele.transport.peer;

import org.agrona.concurrent.AgentInvoker;

/**
 * Runs the media driver when a socket is readable, when the link has work for it, and at its deadline. The polling
 * thread does that itself, or a {@link PeerThread} does it for the whole life of the driver.
 */
interface DriverRunner extends AutoCloseable {
    /**
     * Call before each poll of the streams.
     *
     * @param mayRelyOnWait whether the reports of the thread's last wait may stand in for a poll of the sockets
     */
    void poll(boolean mayRelyOnWait);

    /** Call after frames were offered, or were polled so that a sender's window may have opened. */
    void flush();

    /** Aeron's client waits for the answer to a command. */
    void runCommand();

    /** Whether a full stream keeps frames waiting, so that the polling thread has to learn of new capacity. */
    default void awaitsCapacity(boolean value) {}

    /** How long the polling thread may sleep. */
    long sleepNs();

    @Override
    default void close() {}

    /** On the polling thread. */
    record Inline(AgentInvoker driver, DatagramLayer layer, DriverSockets sockets) implements DriverRunner {
        @Override
        public void poll(boolean mayRelyOnWait) {
            if (sockets.poll(mayRelyOnWait) || layer.sleepNs() <= 0) {
                layer.run(driver);
            }
            layer.takeHasNews(); // no wake-up is needed, since the caller polls next
        }

        @Override
        public void flush() {
            layer.run(driver);
        }

        @Override
        public void runCommand() {
            driver.invoke();
        }

        @Override
        public long sleepNs() {
            return layer.takeHasNews() ? 0 : layer.sleepNs();
        }
    }
}
