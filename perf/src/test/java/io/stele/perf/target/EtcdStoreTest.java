package io.stele.perf.target;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.stele.perf.load.BenchException;
import io.stele.protocol.ApiError;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class EtcdStoreTest {
    private static final Status NEW_LEADER = Status.UNAVAILABLE.withDescription(ApiError.LEADER_CHANGED.text());

    private int callCount;

    @Test
    void shouldOutlastAnElectionThatEveryMemberReports() {
        assertEquals(
                Optional.empty(),
                store(call -> call < 5 ? NEW_LEADER : Status.OK).value("key"));
        assertEquals(6, callCount);
    }

    @Test
    void shouldGiveUpOnEndlessElections() {
        assertThrows(BenchException.class, () -> store(call -> NEW_LEADER).value("key"));
        assertEquals(13, callCount);
    }

    @Test
    void shouldTryEachSilentMemberOnce() {
        assertThrows(
                BenchException.class, () -> store(call -> Status.UNAVAILABLE).value("key"));
        assertEquals(3, callCount);
    }

    private EtcdStore store(IntFunction<Status> outcomes) {
        return new EtcdStore(List.of("a", "b", "c"), endpoint -> new ScriptedChannel(outcomes));
    }

    /** Ends each call at once. One that succeeds gets an empty response. */
    private final class ScriptedChannel extends ManagedChannel {
        private final IntFunction<Status> outcomes;

        ScriptedChannel(IntFunction<Status> outcomes) {
            this.outcomes = outcomes;
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    Status outcome = outcomes.apply(callCount++);
                    if (outcome.isOk()) {
                        listener.onMessage(method.parseResponse(InputStream.nullInputStream()));
                    }
                    listener.onClose(outcome, new Metadata());
                }

                @Override
                public void request(int count) {}

                @Override
                public void cancel(String message, Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {}
            };
        }

        @Override
        public String authority() {
            return "scripted";
        }

        @Override
        public ManagedChannel shutdown() {
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }
}
