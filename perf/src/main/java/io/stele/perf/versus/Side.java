package io.stele.perf.versus;

import java.util.List;

/**
 * One of the compared servers.
 *
 * @param admin   which server it is.
 * @param program its executable.
 * @param flags   flags beyond those that both servers get.
 */
public record Side(ClusterAdmin admin, String program, List<String> flags) {
    public String name() {
        return admin == ClusterAdmin.STELE ? "stele" : "etcd";
    }
}
