package io.stele.node;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes {@code --force-new-cluster} act once. A member cannot tell a forgotten flag from a second loss of its majority,
 * because a restart of the whole cluster looks the same. So an empty file records that the flag has been used, and the
 * first start without the flag deletes it. The request of {@code stele recover} is consumed elsewhere, and always acts.
 */
final class ForceFlag {
    static final String USED = "force-new-cluster.used";

    private static final Logger LOG = LoggerFactory.getLogger(ForceFlag.class);

    private ForceFlag() {}

    /** Whether this start begins a new cluster. */
    static boolean isDue(NodeContext context) {
        boolean isSet = context.config.cluster().forcesNew();
        if (context.recovers || !isSet || !context.files.exists(USED)) {
            return context.recovers || isSet;
        }
        LOG.warn(
                "ignoring --force-new-cluster, which an earlier start has used; remove the flag. To recover once more,"
                        + " run 'stele recover', or delete {} and restart",
                context.config.dataDirectory().resolve(USED));
        return false;
    }

    /** Call once the recovery is durable, and before the member serves: the start after a crash then finishes it. */
    static void record(NodeContext context) {
        boolean isSet = context.config.cluster().forcesNew();
        if (isSet && !context.files.exists(USED)) {
            context.files.create(USED, 0).close();
        } else if (!isSet && context.files.exists(USED)) {
            context.files.delete(USED);
        }
    }
}
