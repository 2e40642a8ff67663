package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;

import io.stele.backup.agent.BackupLimits;
import io.stele.settings.BackupConfig;
import io.stele.simulator.Prng;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** How the members of one run back up. */
final class BackupOptions {
    /** One directory for all members, or one for each. */
    final boolean isShared;

    /** Whether the destination fails, fills up and hangs, and little WAL is kept for it. */
    final boolean isFaulty;

    final BackupConfig config;
    final BackupLimits limits;

    BackupOptions(SplittableRandom random, long chaosNs) {
        isShared = random.nextBoolean();
        isFaulty = random.nextBoolean();
        long chaosMs = chaosNs / MS_NS;
        boolean expires = random.nextInt(3) == 0;
        config = new BackupConfig(
                Path.of("backup"),
                Prng.logUniform(random, 50, 1000),
                Prng.logUniform(random, chaosMs / 8, 8 * chaosMs),
                expires && random.nextBoolean() ? Prng.logUniform(random, chaosMs / 4, chaosMs) : 0,
                expires ? random.nextInt(4) : 0,
                isFaulty ? Prng.logUniform(random, 1024, 1 << 20) : Long.MAX_VALUE);
        limits = new BackupLimits(
                256 << random.nextInt(8),
                1024 << random.nextInt(6),
                Prng.logUniform(random, 1024, 1 << 20),
                2 << random.nextInt(6),
                isFaulty ? 1 << random.nextInt(12) : 1 << 14,
                4 << random.nextInt(10),
                Prng.logUniform(random, 1 << 16, 1 << 24));
    }

    /** Whether files are deleted. */
    boolean expires() {
        return config.retentionMs() > 0 || config.retentionCount() > 0;
    }

    @Override
    public String toString() {
        return "backup each " + config.intervalMs() + " ms to " + (isShared ? "a shared" : "each member's")
                + (isFaulty ? " faulty" : "") + " directory" + (expires() ? " with retention" : "");
    }
}
