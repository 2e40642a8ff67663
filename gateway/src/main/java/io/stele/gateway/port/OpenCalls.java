package io.stele.gateway.port;

import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.function.Supplier;

/** Charges each gRPC call to its connection's {@link HeaderBudget} until the stream closes. */
public final class OpenCalls extends ServerStreamTracer.Factory {
    /** The objects of a call in Netty, gRPC and the gateway. */
    private static final int CALL_BYTES = 2048;

    private static final int ARRAY_BYTES = 24;

    /** A header is kept as bytes, and a token also as a string. */
    private static final int COPY_COUNT = 2;

    private final Supplier<HeaderBudget.Account> connection;

    /** {@code connection}: the account of the connection that is being read. */
    public OpenCalls(Supplier<HeaderBudget.Account> connection) {
        this.connection = connection;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        int length = CALL_BYTES + method.length();
        for (byte[] nameOrValue : InternalMetadata.serialize(headers)) {
            length += ARRAY_BYTES + COPY_COUNT * nameOrValue.length;
        }
        Call call = new Call(connection.get());
        call.hold(length);
        return call;
    }

    private static final class Call extends ServerStreamTracer {
        private final HeaderBudget.Account account;
        private int held;
        private boolean isClosed;

        Call(HeaderBudget.Account account) {
            this.account = account;
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            if (!isClosed && call.getAuthority() != null) {
                hold(COPY_COUNT * call.getAuthority().length());
            }
        }

        @Override
        public void streamClosed(Status status) {
            isClosed = true;
            account.release(held);
            held = 0;
        }

        void hold(int length) {
            held += length;
            account.hold(length);
        }
    }
}
