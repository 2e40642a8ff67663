package io.stele.transport.platform;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.DatagramChannel;
import org.junit.jupiter.api.Test;

/** Fails when an upgrade of the JDK or of a library takes away something that has no public API. */
class InternalsTest {
    @Test
    void shouldFindAeronsSendMethod() {
        assertNotNull(AeronSend.INSTANCE.method());
    }

    @Test
    void shouldAskForAnotherDriverCycleWithoutThatMethod() {
        assertFalse(AeronSend.find("renamed").drain(null, 16, 0));
    }

    @Test
    void shouldFindASocketsDescriptor() throws IOException {
        try (DatagramChannel socket = DatagramChannel.open()) {
            assertTrue(SocketWatch.descriptor(socket) > 0);
        }
    }

    @Test
    void shouldFindTheDirectMemoryLimit() {
        assertTrue(DirectMemory.limit() > 0);
    }
}
