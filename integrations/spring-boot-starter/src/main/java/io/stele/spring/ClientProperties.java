package io.stele.spring;

import io.stele.client.ClientContext;
import io.stele.protocol.TextFile;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.unit.DataSize;

/**
 * The client's other {@code stele.*} properties. They are not in {@link SteleProperties}, because that record's
 * components are released API. One that is not set leaves the client's default.
 *
 * @param tokenFile File with a token that was issued elsewhere, read again whenever the token is rejected.
 * @param answerTimeout How long a member may be unresponsive before the client fails over. By default, 500ms,
 *     or longer while the client is not busy.
 * @param followLeader Whether requests go straight to the leader. By default, only while the client is busy.
 * @param spreadReads Whether a client that follows the leader connects to all members for its gets. By default, true.
 * @param connectionCount Number of connections for requests. By default, 1.
 * @param inFlightBytesMax Limit of the bytes of outstanding requests. By default, a sixteenth of the heap, and at most
 *     32MB.
 * @param memoryMax Limit of all that the client holds for the application. By default, a third of the heap.
 * @param threadCount Number of network threads. By default, 1.
 * @param spinLimit How long a network thread may spin for a reply. By default, 100us, and 0 on one core.
 * @param useEpoll Whether to use Linux epoll where the client can. By default, true.
 * @param directCallbacks Whether callbacks run on the network thread, where they must never block. By default, false.
 */
@ConfigurationProperties("stele")
record ClientProperties(
        File tokenFile,
        Duration answerTimeout,
        Boolean followLeader,
        Boolean spreadReads,
        Integer connectionCount,
        DataSize inFlightBytesMax,
        DataSize memoryMax,
        Integer threadCount,
        Duration spinLimit,
        Boolean useEpoll,
        Boolean directCallbacks) {

    void applyTo(ClientContext context) {
        ifSet(tokenFile, file -> context.token(this::token));
        ifSet(answerTimeout, context::answerTimeout);
        ifSet(followLeader, context::followLeader);
        ifSet(spreadReads, context::spreadReads);
        ifSet(connectionCount, context::connectionCount);
        ifSet(inFlightBytesMax, size -> context.inFlightBytesMax(size.toBytes()));
        ifSet(memoryMax, size -> context.memoryMax(size.toBytes()));
        ifSet(threadCount, context::threadCount);
        ifSet(spinLimit, context::spinLimit);
        ifSet(useEpoll, context::useEpoll);
        ifSet(directCallbacks, context::directCallbacks);
    }

    private static <T> void ifSet(T value, Consumer<T> setter) {
        if (value != null) {
            setter.accept(value);
        }
    }

    private String token() {
        try {
            return TextFile.read(tokenFile.toPath()).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read stele.token-file " + tokenFile, e);
        }
    }
}
