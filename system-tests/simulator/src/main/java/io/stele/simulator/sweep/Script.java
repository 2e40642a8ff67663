package io.stele.simulator.sweep;

import io.stele.simulator.NodeSettings;
import java.util.List;
import java.util.function.Consumer;

/**
 * A fixed sequence of commands for a node and its clients. A sweep runs it once for each disk call, with a fault at
 * that call, and then continues with the next command.
 *
 * @param settings the node's sizes
 */
public record Script(String name, NodeSettings settings, List<Consumer<Actor>> commands) {
    @Override
    public String toString() {
        return name;
    }
}
