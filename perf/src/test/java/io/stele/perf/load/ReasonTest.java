package io.stele.perf.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.protocol.codec.ErrorCode;
import java.net.ConnectException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

class ReasonTest {
    @Test
    void shouldNameTheRootCause() {
        SteleException refused = new SteleException(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, "no server answers");
        assertEquals("no server answers", Reason.of(new CompletionException(new ExecutionException(refused))));
        assertEquals("it did not start", Reason.of(new CompletionException(new BenchException("it did not start"))));
        assertEquals("java.lang.IllegalStateException: 7", Reason.of(new IllegalStateException("7")));
    }

    @Test
    void shouldNameTheCauseOfAnIoException() {
        Status status = Status.UNAVAILABLE.withDescription("io exception");
        Throwable thrown = status.withCause(new ConnectException("Connection refused: /127.0.0.1:1"))
                .asRuntimeException();
        assertEquals("UNAVAILABLE: Connection refused: /127.0.0.1:1", Reason.of(thrown));
        assertEquals("UNAVAILABLE: io exception", Reason.of(status.asRuntimeException()));
        assertEquals("CANCELLED", Reason.of(Status.CANCELLED.asRuntimeException()));
    }
}
