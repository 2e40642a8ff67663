package io.stele.simulator;

import io.stele.node.NodeContext;
import io.stele.settings.ClusterConfig;
import io.stele.settings.FrontEndConfig;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.storage.page.PageStoreContext;
import io.stele.transport.server.port.FrontEndSettings;
import io.stele.transport.server.port.HttpAccess;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/** How the simulated node is set up: everything small, so that what is rare in production happens all the time. */
public final class NodeSettings {
    public static final int MAX_REQUEST_BYTES = 64 * 1024;

    /** The simulator has no gateway, so of these settings only the bcrypt cost has an effect. */
    private static final FrontEndConfig CHEAP_BCRYPT =
            FrontEndConfig.of(new FrontEndSettings(4, false, 1, 1, 1, 1, HttpAccess.DEFAULT, false));

    public int segmentBytes = 4096;
    public int spareSegments = 1;
    public int extentLengthMax = 16 * 1024;
    public long growthWindowNs = 1_000_000;
    public int headerCount = 256;
    public int blockBytes = 512;
    public int pageBytes = 2048;
    public int valuePageBytes = 4096;
    public int pageRegionBytes = 256 * 1024;
    public long checkpointBytes = 8 * 1024;
    public long reserveBytes;
    public long ballastBytes;
    public int clientInFlightMax = 64;
    public long clientQueueBytes = 64 * 1024;

    public static NodeSettings draw(SplittableRandom random) {
        NodeSettings settings = new NodeSettings();
        settings.segmentBytes = 4096 << random.nextInt(4);
        settings.spareSegments = 1 + random.nextInt(3);
        settings.headerCount = 16 << random.nextInt(6);
        settings.blockBytes = 512 << random.nextInt(3);
        settings.pageBytes = settings.blockBytes << random.nextInt(3);
        settings.valuePageBytes = settings.blockBytes << random.nextInt(4);
        settings.pageRegionBytes = (256 * 1024) << random.nextInt(2);
        settings.checkpointBytes = Prng.logUniform(random, 500, 64 * 1024);
        settings.reserveBytes = random.nextBoolean() ? 0 : 4096 << random.nextInt(4);
        settings.clientInFlightMax = (int) Prng.logUniform(random, 1, 64);
        settings.clientQueueBytes = Prng.logUniform(random, 256, 256 * 1024);
        settings.ballastBytes = random.nextInt(3) == 0 ? 0 : 16_384L << random.nextInt(7);
        settings.extentLengthMax = 2048 << random.nextInt(6);
        settings.growthWindowNs = Prng.logUniform(random, 100_000, 2_000_000_000);
        return settings;
    }

    public NodeContext tune(NodeContext context) {
        return context.config(config("sim", ClusterConfig.alone("sim", "simulation"), 10, 100))
                .log(log ->
                        log.segmentLength(segmentBytes).headerCount(headerCount).spareSegmentMax(spareSegments))
                .pages(this::pages)
                .checkpointBytes(checkpointBytes)
                .growthWindowNs(growthWindowNs)
                .reserveBytes(reserveBytes)
                .ballastBytes(ballastBytes);
    }

    private PageStoreContext pages(PageStoreContext pages) {
        for (int tree = 0; tree < PageStoreContext.TREE_COUNT; tree++) {
            pages.pageBytes(tree, tree == 1 ? valuePageBytes : pageBytes);
        }
        return pages.blockBytes(blockBytes).regionBytes(pageRegionBytes).extentLengthMax(extentLengthMax);
    }

    public static ServerConfig config(String name, ClusterConfig cluster, int heartbeatMs, int electionMs) {
        var config = new ServerConfig.Builder(name, Path.of(name), cluster);
        config.listenClientUrls = List.of(new ListenUrl("127.0.0.1", 2379));
        config.advertiseClientUrls = config.listenClientUrls;
        config.heartbeatIntervalMs = heartbeatMs;
        config.electionTimeoutMs = electionMs;
        config.maxRequestBytes = MAX_REQUEST_BYTES;
        config.frontEnds = CHEAP_BCRYPT;
        return config.build();
    }
}
