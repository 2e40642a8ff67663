package io.stele.simulator.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.machine.FeatureLevel;
import io.stele.machine.record.TreeIds;
import io.stele.node.NodeContext;
import io.stele.node.log.SetAsideWrites;
import io.stele.node.sim.SimHost;
import io.stele.node.sim.Wiring;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.wal.Superblock;
import java.util.Base64;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** What an operator can make of an image of a member's disk, away from the network. */
final class Salvage {
    private static final Pattern PUT = Pattern.compile("\"put\":\\{\"key\":\"(.*?)\",\"value\":\"dg==\"");

    private final ClusterWorld world;
    private final SimMember member;
    private final SimHost clone;

    Salvage(ClusterWorld world, SimMember member, SimDisk image) {
        this.world = world;
        this.member = member;
        clone = member.host.isolatedClone(image, world.time);
    }

    /** Starts with {@code --force-new-cluster}. */
    SimHost force(int featureLevel, long seed) {
        NodeContext context = member.settings
                .tune(new NodeContext())
                .config(world.config(member, true).withFeatureLevelMax(featureLevel))
                .featureLevel(featureLevel)
                .walRetainedBytes(world.options.walRetainedBytes)
                .clock(world.time)
                .seed(seed);
        clone.start(context, Wiring.DIRECT);
        return clone;
    }

    /** The keys, all numbers, of the writes that were set aside and of a forced cluster. */
    Set<Long> keys() {
        Set<Long> keys = new HashSet<>();
        for (String name : clone.disk().names()) {
            if (name.startsWith(SetAsideWrites.PREFIX)) {
                PUT.matcher(new String(clone.disk().durableBytes(name), US_ASCII))
                        .results()
                        .map(put -> new String(Base64.getDecoder().decode(put.group(1)), US_ASCII))
                        .forEach(key -> keys.add(Long.parseLong(key)));
            }
        }
        if (!clone.disk().names().contains(Superblock.NAME) || clone.readDurable(Superblock::isStateLost)) {
            return keys;
        }
        Cursor cursor =
                force(FeatureLevel.CURRENT, 1).node().store().tree(TreeIds.KEYS).cursor();
        for (boolean found = cursor.first(); found; found = cursor.next()) {
            keys.add(cursor.key()
                    .buffer()
                    .parseLongAscii(cursor.key().offset(), cursor.key().length()));
        }
        return keys;
    }
}
