package io.stele.server.config;

import io.stele.transport.client.FaceSettings;
import java.util.List;

/**
 * The name of {@link FrontEndConfig} up to 0.3.0.
 *
 * @deprecated use {@link FrontEndConfig}
 */
@Deprecated
public record FaceConfig(
        FaceSettings settings,
        List<ListenUrl> listenHttpUrls,
        List<ListenUrl> listenMetricsUrls,
        SnapshotFormat snapshotFormat) {
    public static final FaceConfig DEFAULT = new FaceConfig(FaceSettings.DEFAULT, List.of(), List.of());

    public FaceConfig(FaceSettings settings, List<ListenUrl> listenHttpUrls, List<ListenUrl> listenMetricsUrls) {
        this(settings, listenHttpUrls, listenMetricsUrls, SnapshotFormat.STELE);
    }

    public FaceConfig {
        FrontEndConfig checked = new FrontEndConfig(settings, listenHttpUrls, listenMetricsUrls, snapshotFormat);
        listenHttpUrls = checked.listenHttpUrls();
        listenMetricsUrls = checked.listenMetricsUrls();
    }

    FrontEndConfig renamed() {
        return new FrontEndConfig(settings, listenHttpUrls, listenMetricsUrls, snapshotFormat);
    }
}
