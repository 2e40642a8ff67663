package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stele.client.SteleClient;
import io.stele.client.Watch;
import io.stele.client.WatchEvent;
import io.stele.client.WatchOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The watches of a client for which its member has no room. */
@Tag("slow")
@Timeout(60)
final class WatchesWithoutRoomTest {
    private static final String SMALL = "--max-client-bytes=1048576";
    private static final String LONG_KEY = "k".repeat(4000);

    /** Asks for more watches than fit, and returns when the member has answered all. */
    private static List<Watch> fill(SteleClient client) throws Exception {
        List<Watch> watches = new ArrayList<>();
        for (int i = 0; i < 250; i++) {
            watches.add(client.watch(LONG_KEY, WatchOptions.DEFAULT, batch -> {}, end -> {}));
        }
        client.watch().requestProgress().get();
        assertFalse(watches.get(watches.size() - 1).created().isDone());
        return watches;
    }

    @Test
    void shouldKeepItsWatchesAndCreateTheRefusedOneWhenThereIsRoom() throws Exception {
        try (EmbeddedStele stele = EmbeddedStele.start(1, SMALL);
                SteleClient client = stele.connect()) {
            BlockingQueue<WatchEvent> early = new LinkedBlockingQueue<>();
            BlockingQueue<WatchEvent> late = new LinkedBlockingQueue<>();
            Watch first = client.watch(LONG_KEY + "1", WatchOptions.DEFAULT, b -> early.addAll(b.events()), end -> {});
            first.created().get();
            List<Watch> others = fill(client);
            WatchOptions fromStart = WatchOptions.DEFAULT.withStartRevision(1);
            Watch refused = client.watch(LONG_KEY + "1", fromStart, b -> late.addAll(b.events()), end -> {});

            long revision = client.kv().put(LONG_KEY + "1", "v").get().header().revision();
            assertEquals(revision, early.take().pair().modRevision());
            client.watch().requestProgress().get();
            assertFalse(refused.created().isDone());

            others.forEach(Watch::close);
            assertEquals(revision, late.take().pair().modRevision());
        }
    }
}
