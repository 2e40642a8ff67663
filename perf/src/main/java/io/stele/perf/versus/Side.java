package io.stele.perf.versus;

import java.nio.file.Path;
import java.util.List;

/**
 * One of the compared servers.
 *
 * @param name    what the output calls it.
 * @param admin   which server it is.
 * @param program its executable.
 * @param flags   flags beyond those that both servers get.
 */
public record Side(String name, ClusterAdmin admin, String program, List<String> flags) {
    /** The launcher of the checkout or tarball that runs this benchmark. */
    public static String thisBuild() {
        return Path.of(System.getProperty("stele.home", ""), "bin", "stele").toString();
    }

    public static Side stele(String program, List<String> flags) {
        return new Side("stele", ClusterAdmin.STELE, program, flags);
    }

    public static Side etcd(String program) {
        return new Side("etcd", ClusterAdmin.ETCD, program, List.of());
    }

    /** An earlier release of Stele, in etcd's place. */
    static Side release(String program) {
        return new Side("release", ClusterAdmin.STELE, program, List.of());
    }

    /** Whether Stele's figures are divided by this server's. */
    boolean isBaseline() {
        return !name.equals("stele");
    }
}
