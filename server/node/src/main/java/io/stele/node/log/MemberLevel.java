package io.stele.node.log;

import io.stele.consensus.log.Entry;
import io.stele.machine.EntryLevel;
import io.stele.storage.file.UnsupportedVersionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's feature level. The superblock records a level before anything of that level is written, so that a
 * release that cannot read it refuses the directory.
 */
public final class MemberLevel {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLevel.class);

    private final EntryLevel entryLevel = new EntryLevel();
    private final MemberMetadata metadata;
    private final int supported;
    private final int configuredMax;
    private int logged;

    /**
     * @param supported the highest level that this build understands
     * @param configuredMax {@code --feature-level-max}: it keeps the cluster's level from rising, and never lowers it
     */
    public MemberLevel(MemberMetadata metadata, int supported, int configuredMax) {
        this.metadata = metadata;
        this.supported = supported;
        this.configuredMax = configuredMax;
        logged = metadata.featureLevel();
    }

    /** The highest level that this member agrees to. */
    public int offered() {
        return Math.max(onDisk(), Math.min(supported, configuredMax));
    }

    public int onDisk() {
        return metadata.featureLevel();
    }

    /** Stops the member, with its disk unchanged, if it does not understand {@code level}. */
    public void require(String subject, int level) {
        if (level > supported) {
            throw new UnsupportedVersionException("the feature level of " + subject, level, supported);
        }
    }

    /** Like {@link #require}, and then records the level durably. */
    public void adopt(String subject, int level) {
        require(subject, level);
        metadata.raiseFeatureLevel(level);
        logRise();
    }

    /** Like {@link #adopt}, without waiting for the disk. Returns whether the level is durable; if not, ask again. */
    public boolean request(String subject, int level) {
        require(subject, level);
        metadata.stageFeatureLevel(level);
        logRise();
        return level <= onDisk();
    }

    private void logRise() {
        if (onDisk() > logged) {
            logged = onDisk();
            LOG.info("the data directory is now at feature level {}; releases below that level cannot open it", logged);
        }
    }

    /** The level that an entry needs; stops the member if it does not understand the entry. */
    public int of(Entry entry) {
        return entryLevel.require(entry.type(), entry.buffer(), entry.offset(), entry.length(), supported);
    }
}
