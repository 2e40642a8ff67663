package peers;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.io.IOException;
import java.net.DatagramSocket;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * What the members and the client of Aeron Cluster share.
 *
 * <pre>
 *   request   id (8)  key length (4)  key  value, only in a put
 *   reply     id (8)  value, only for a get
 * </pre>
 */
final class AeronSettings {
    static final int KEY_LENGTH_OFFSET = 8;
    static final int KEY_OFFSET = 12;
    static final String CHANNEL = "aeron:udp?term-length=4m";

    /** The most that fits an Ethernet frame. */
    private static final int MTU_LENGTH = 1472;

    private static final int SOCKET_BUFFER_LENGTH = 2 << 20;

    private AeronSettings() {}

    /** Aeron's default window of 128 KiB would hold back 4,096 puts, so the window is what the kernel allows. */
    static MediaDriver launchDriver(String directory, ThreadingMode mode) throws IOException {
        int bufferLength;
        try (DatagramSocket probe = new DatagramSocket(null)) {
            probe.setReceiveBufferSize(SOCKET_BUFFER_LENGTH);
            bufferLength = Integer.highestOneBit(probe.getReceiveBufferSize());
        }
        return MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(directory)
                .dirDeleteOnStart(true)
                .threadingMode(mode)
                .sharedIdleStrategy(idleStrategy())
                .mtuLength(MTU_LENGTH)
                .socketSndbufLength(bufferLength)
                .socketRcvbufLength(bufferLength)
                .initialWindowLength(bufferLength)
                .errorHandler(Throwable::printStackTrace));
    }

    /** Aeron's threads poll. Which strategy is best depends on the load, and on whether each thread has a core. */
    static IdleStrategy idleStrategy() {
        return switch (System.getProperty("idle")) {
            case "-yield" -> new YieldingIdleStrategy();
            case "-sleep" -> new BackoffIdleStrategy(0, 0, 1_000, 100_000);
            default -> new BackoffIdleStrategy();
        };
    }
}
