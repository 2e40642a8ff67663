package io.stele.perf.watch;

import io.stele.perf.platform.ServerMemory;
import java.util.List;

/** The servers of a run. */
public interface WatchedServers {
    List<String> endpoints();

    /** Kills the leader and starts it again. */
    void killLeader() throws InterruptedException;

    /** The highest memory of any server; 0 if it is unknown. */
    long memoryBytes();

    /** Servers that the run did not start. Their memory is known if they are on this machine. */
    static WatchedServers at(List<String> endpoints, List<ServerMemory> memories) {
        return new WatchedServers() {
            @Override
            public List<String> endpoints() {
                return endpoints;
            }

            @Override
            public void killLeader() {
                throw new UnsupportedOperationException("cannot kill a server that this run did not start");
            }

            @Override
            public long memoryBytes() {
                memories.forEach(ServerMemory::reset);
                return memories.stream().mapToLong(ServerMemory::heldMax).max().orElse(0);
            }
        };
    }
}
