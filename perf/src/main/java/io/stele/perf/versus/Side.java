package io.stele.perf.versus;

import java.nio.file.Path;
import java.util.List;

/**
 * One of the compared servers.
 *
 * @param admin   which server it is.
 * @param program its executable.
 * @param flags   flags beyond those that both servers get.
 */
public record Side(ClusterAdmin admin, String program, List<String> flags) {
    /** The launcher of the checkout or tarball that runs this benchmark. */
    public static String thisBuild() {
        return Path.of(System.getProperty("stele.home", ""), "bin", "stele").toString();
    }

    public static Side stele(String program, List<String> flags) {
        return new Side(ClusterAdmin.STELE, program, flags);
    }

    public static Side etcd(String program) {
        return new Side(ClusterAdmin.ETCD, program, List.of());
    }

    public String name() {
        return admin == ClusterAdmin.STELE ? "stele" : "etcd";
    }
}
