package io.stele.node.read;

import io.stele.machine.range.IndexedReads;
import io.stele.transport.server.IoReader;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Each I/O thread's access to one state. The view holds it, because an idle thread must not keep a state in memory that
 * a snapshot has replaced.
 */
final class StateReaders {
    private final Map<IoReader, IndexedReads> byReader = new ConcurrentHashMap<>();
    private final Function<IoReader, IndexedReads> open;

    StateReaders(Supplier<IndexedReads> source) {
        open = reader -> source.get();
    }

    IndexedReads of(IoReader reader) {
        IndexedReads known = byReader.get(reader); // takes no lock
        return known != null ? known : byReader.computeIfAbsent(reader, open);
    }
}
