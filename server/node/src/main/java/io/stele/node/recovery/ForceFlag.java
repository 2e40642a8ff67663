package io.stele.node.recovery;

import io.stele.settings.ServerConfig;
import io.stele.storage.file.FileStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes {@code --force-new-cluster} act once. A member cannot tell a forgotten flag from a second loss of its majority,
 * because a restart of the whole cluster looks the same. So an empty file records that the flag has been used, and the
 * first start without the flag deletes it. The request of {@code stele recover} is consumed elsewhere, and always acts.
 */
public final class ForceFlag {
    static final String USED = "force-new-cluster.used";

    private static final Logger LOG = LoggerFactory.getLogger(ForceFlag.class);

    private ForceFlag() {}

    /** Whether this start begins a new cluster. */
    public static boolean isDue(ServerConfig config, FileStore files, boolean recovers) {
        boolean isSet = config.cluster().forcesNew();
        if (recovers || !isSet || !files.exists(USED)) {
            return recovers || isSet;
        }
        LOG.warn(
                "ignoring --force-new-cluster, which an earlier start has used; remove the flag. To recover once more,"
                        + " run 'stele recover', or delete {} and restart",
                config.dataDirectory().resolve(USED));
        return false;
    }

    /** Call once the recovery is durable, and before the member serves: the start after a crash then finishes it. */
    public static void record(ServerConfig config, FileStore files) {
        boolean isSet = config.cluster().forcesNew();
        if (isSet && !files.exists(USED)) {
            files.create(USED, 0).close();
        } else if (!isSet && files.exists(USED)) {
            files.delete(USED);
        }
    }
}
