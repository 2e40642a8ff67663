package io.stele.simulator.planted;

import io.stele.simulator.Ports;
import java.util.List;

/**
 * A bug in a single node that the simulator has to find.
 *
 * @param checks the checks that are meant to find it
 */
record Bug(String name, Ports ports, List<String> checks) {
    Bug(String name, Ports ports, String... checks) {
        this(name, ports, List.of(checks));
    }

    @Override
    public String toString() {
        return name;
    }
}
