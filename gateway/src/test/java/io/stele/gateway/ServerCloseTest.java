package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerCloseTest {
    @Test
    void shouldIgnoreASecondCloseAndKeepTheData(@TempDir Path directory) {
        TestNode first = new TestNode(directory);
        try (first) {
            assertEquals(2, put(first));
        }

        first.close();

        try (TestNode second = new TestNode(directory)) {
            assertEquals(3, put(second));
        }
    }

    private static long put(TestNode node) {
        return KVGrpc.newBlockingStub(node.channel())
                .put((PutRequest) V3Calls.request("Put", "key:'k'"))
                .getHeader()
                .getRevision();
    }
}
