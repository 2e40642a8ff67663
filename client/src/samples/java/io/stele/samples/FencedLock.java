package io.stele.samples;

import io.stele.client.Bytes;
import io.stele.client.Op;
import io.stele.client.SteleClient;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import java.util.concurrent.CompletionException;

/**
 * Shows why a lock needs a fencing token. A holder that is paused for longer than its lease, by a garbage collection or
 * a frozen VM, does not know that it has lost the lock. The protected resource must therefore check the token of each
 * write, and refuse one that is lower than the highest it has seen.
 *
 * <pre>
 *   FencedLock [endpoint]             one worker outlives its lease, another takes the lock, and both write
 *   FencedLock [endpoint] --unfenced  the same without the token check: the late write is accepted
 * </pre>
 */
public final class FencedLock {
    private static final long TTL_SECONDS = 2;

    private FencedLock() {}

    /** A resource outside the store, such as a disk or another service. It remembers the highest token. */
    private static final class Resource {
        private final boolean isFenced;
        private long highestToken;
        private String content = "nothing";

        Resource(boolean isFenced) {
            this.isFenced = isFenced;
        }

        synchronized boolean write(long token, String newContent) {
            if (isFenced && token < highestToken) {
                return false;
            }
            highestToken = Math.max(highestToken, token);
            content = newContent;
            return true;
        }

        synchronized String content() {
            return content;
        }
    }

    public static void main(String[] args) {
        String endpoint = args.length > 0 && !args[0].startsWith("--") ? args[0] : "127.0.0.1:2379";
        boolean isFenced = args.length == 0 || !args[args.length - 1].equals("--unfenced");
        try (SteleClient client = SteleClient.connect(endpoint)) {
            Resource resource = new Resource(isFenced);
            String content = run(client, resource);
            System.out.println("the resource holds: " + content);
            System.out.println(content.equals("what the second has written") ? "protected" : "HARMED");
        }
    }

    /** The second worker gets the lock while the first is paused. Then the first resumes and writes. */
    private static String run(SteleClient client, Resource resource) {
        LeaseSession sleeper = LeaseSession.open(client, TTL_SECONDS).join();
        Mutex.Held first = new Mutex(sleeper, "fenced").lock().join();
        System.out.println("first holds the lock, token " + first.revision() + ", and falls asleep");
        sleeper.orphan(); // stops renewing, like a paused process

        try (LeaseSession session = LeaseSession.open(client, TTL_SECONDS).join()) {
            Mutex.Held second = new Mutex(session, "fenced").lock().join();
            System.out.println("second holds the lock, token " + second.revision());
            report("second", resource.write(second.revision(), "what the second has written"));

            System.out.println("first wakes, and believes that it holds the lock");
            report("first", resource.write(first.revision(), "what the first has written, too late"));
            reportInStore(client, first);
            second.unlock().join();
        } catch (CompletionException e) {
            System.out.println("gave up: " + e.getCause().getMessage());
        }
        return resource.content();
    }

    /** If the resource is the store itself, the write is made conditional on the lock. */
    private static void reportInStore(SteleClient client, Mutex.Held held) {
        boolean done = client.kv()
                .txn()
                .when(held.isStillHeld())
                .then(Op.put(Bytes.of("fenced-resource"), Bytes.of("too late")))
                .commit()
                .join()
                .succeeded();
        report("first, to the store", done);
    }

    private static void report(String who, boolean done) {
        System.out.println(who + (done ? " writes" : " is refused"));
    }
}
