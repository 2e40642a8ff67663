package io.stele.perf.versus;

import java.util.List;

/**
 * One of the compared servers.
 *
 * @param name what the output calls it
 * @param program its executable
 * @param flags beyond those that both servers get
 */
record Side(String name, String program, List<String> flags) {
    /** An earlier release in etcd's place is Stele too. */
    boolean isStele() {
        return !name.equals("etcd");
    }

    /** Whether Stele's figures are divided by this server's. */
    boolean isBaseline() {
        return !name.equals("stele");
    }
}
