package io.stele.systemtests.release;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import io.stele.client.recipes.WorkQueue;
import java.time.Duration;

/** Run against the client of a release, leaves a queue with an item in each state for {@code ReleasedDataTest}. */
public final class QueueFixture {
    private QueueFixture() {}

    /** The arguments are the endpoint and the queue's name. */
    public static void main(String[] args) {
        Duration hour = Duration.ofHours(1);
        try (SteleClient client = SteleClient.connect(new ClientContext().endpoints(args[0]))) {
            WorkQueue queue = new WorkQueue(client, args[1]);
            for (String item : new String[] {"dead", "delayed", "retried", "new"}) {
                queue.put(Bytes.of(item)).join();
            }
            queue.reserve(hour).join().deadLetter().join();
            queue.reserve(hour).join().release(hour).join();
            queue.reserve(hour).join().release().join();
            queue.reserve(hour).join().release().join();
        }
    }
}
