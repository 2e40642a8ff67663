package io.stele.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.Unpooled;
import io.stele.gateway.call.Method;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.fuzz.FuzzTarget;
import io.stele.gateway.json.Json;
import java.util.List;
import java.util.stream.Stream;

/** JSON requests. The first byte chooses the method, and the rest is the body. */
public final class JsonFuzzTarget implements FuzzTarget {
    private static final List<Method<?, ?>> METHODS = List.of(
            new Method<>(KVGrpc.getTxnMethod(), null),
            new Method<>(WatchGrpc.getWatchMethod(), null),
            new Method<>(AuthGrpc.getAuthenticateMethod(), null));

    @Override
    public List<byte[]> seeds() {
        return Stream.of(
                        "0{'compare':[{'key':'YQ==','target':'MOD','mod_revision':'1e3'}],'success':[{'request_txn':"
                                + "{'failure':[{'requestRange':{'key':'YQ','limit':5,'keys_only':true}}]}}],"
                                + "'x':[null,-1.5]}",
                        "1{'create_request':{'key':'YQ==','filters':['NOPUT',1]}} {'cancel_request':{'watch_id':1}}{}",
                        "2{'name':'r\\u006fot','password':'\\n'}")
                .map(text -> text.replace('\'', '"').getBytes(UTF_8))
                .toList();
    }

    public static Method<?, ?> methodOf(byte[] input) {
        return METHODS.get(input.length == 0 ? 0 : Math.floorMod(input[0], METHODS.size()));
    }

    @Override
    public void accept(byte[] input) {
        if (input.length == 0) {
            return;
        }
        Method<?, ?> method = methodOf(input);
        try {
            Json.Parsed<?> parsed = Json.requests(method, Unpooled.wrappedBuffer(input, 1, input.length - 1));
            assertTrue(parsed.requests().size() <= input.length);
        } catch (InvalidProtocolBufferException refusal) {
            assertNotNull(refusal.getMessage());
        }
    }
}
