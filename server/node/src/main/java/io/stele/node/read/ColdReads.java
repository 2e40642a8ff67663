package io.stele.node.read;

import io.stele.node.queue.Envelope;
import io.stele.storage.page.io.Fetch;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reads that are parked until the reader threads have brought their blocks into the page cache. They have not begun, so
 * they hold no revision, and no other request waits for them, not even on the same connection.
 */
final class ColdReads {
    /** Heap bytes of all parked reads, not counting the last one added. */
    static final int BYTES_MAX = 16 * 1024 * 1024;

    private final Set<Read> parked = new LinkedHashSet<>();
    private final ArrayDeque<Read> ready = new ArrayDeque<>();
    private final MemoryAccount account = new MemoryAccount(BYTES_MAX);

    /** A read and its rounds of disk reads. */
    final class Read {
        final Envelope request;
        final Fetch fetch;

        private Read(Envelope request) {
            this.request = request;
            fetch = Fetch.ofClient(request.caller().address(), this::onFetched);
        }

        private void onFetched() {
            if (parked.contains(this)) {
                ready.add(this);
            }
        }
    }

    /** Prepares a read for its first dry run. */
    Read open(Envelope request) {
        return new Read(request);
    }

    /** False if the memory for parked reads is used up. */
    boolean park(Read read) {
        return account.tryAdd(read.request.retain().footprint()) && parked.add(read);
    }

    /** Removes a read whose blocks have arrived; null if there is none. */
    Read pollReady() {
        for (Read read = ready.poll(); read != null; read = ready.poll()) {
            if (unpark(read)) {
                return read;
            }
        }
        return null;
    }

    /** Removes the matching reads, drops the disk reads that only they wait for, and returns their requests. */
    List<Envelope> remove(Predicate<Envelope> isRemoved) {
        List<Read> reads =
                parked.stream().filter(read -> isRemoved.test(read.request)).toList();
        List<Envelope> requests = new ArrayList<>();
        for (Read read : reads) {
            unpark(read);
            read.fetch.cancel();
            requests.add(read.request);
        }
        return requests;
    }

    int count() {
        return parked.size();
    }

    private boolean unpark(Read read) {
        boolean wasParked = parked.remove(read);
        account.add(wasParked ? -read.request.footprint() : 0);
        return wasParked;
    }
}
