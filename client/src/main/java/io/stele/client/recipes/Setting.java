package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.Codec;
import io.stele.client.CodecException;
import io.stele.client.TypedKv;
import io.stele.client.WatchEvent;
import io.stele.client.internal.WithdrawingFuture;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The decoded value of one key, which follows the store. If a malformed value is stored, the setting keeps its last
 * good one, logs a warning and reports a {@link #failure}. It also keeps its value during an outage.
 */
public final class Setting<T> implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Setting.class.getName());

    /** The value is null until there has been a good one. The failure is null while the stored value is good. */
    private record State<T>(@Nullable T value, @Nullable CodecException failure) {}

    private final TypedKv<T> values;
    private final T fallback;
    private final CacheUpdater cache;
    private final Executor executor;
    private final String subject;
    private final List<LatestReports<T>> listeners = new CopyOnWriteArrayList<>();
    private volatile State<T> state = new State<>(null, null);

    private Setting(ClientView client, String key, Codec<T> codec, T fallback) {
        this.fallback = Objects.requireNonNull(fallback, "fallback");
        values = client.kv().typed(codec);
        executor = Internals.scheduler(client);
        subject = "the setting " + key;
        cache = CacheUpdater.ofKey(client, key, this::onEvent);
    }

    /**
     * Completes when the key has been read. If its value is malformed, there is no good one to keep, so this fails with
     * a {@link CodecException}.
     *
     * @param fallback the value while the key does not exist
     */
    public static <T> CompletableFuture<Setting<T>> open(ClientView client, String key, Codec<T> codec, T fallback) {
        Setting<T> setting = new Setting<>(client, key, codec, fallback);
        CompletableFuture<Setting<T>> opened = new WithdrawingFuture<>();
        var unused = setting.cache.open().whenComplete((done, unread) -> {
            State<T> first = setting.state;
            Throwable failure = unread == null && first.value == null ? first.failure : unread;
            if (failure != null || !opened.complete(setting)) {
                setting.close();
                Failures.settle(opened, setting, failure);
            }
        });
        return opened;
    }

    /** Returns the last good value without waiting. It lags behind the store, also after this client's own write. */
    public T get() {
        return Objects.requireNonNullElse(state.value, fallback);
    }

    /**
     * Calls the listener with the current value, and then whenever {@link #get} has changed. Calls are sequential and
     * run on a background thread, so they may block. Rapid changes are merged.
     */
    public void onChange(Consumer<? super T> listener) {
        LatestReports<T> reports = new LatestReports<>(
                executor,
                subject,
                Optional.empty(),
                () -> cache.isClosed() ? Optional.empty() : Optional.of(get()),
                Objects.requireNonNull(listener));
        listeners.add(reports);
        reports.onChange();
    }

    /** Returns why the stored value cannot be decoded, for as long as that is so. */
    public Optional<CodecException> failure() {
        return Optional.ofNullable(state.failure);
    }

    /** See {@link PrefixCache#isStale}. */
    public boolean isStale() {
        return cache.isStale();
    }

    /** Stops following the store. The last value stays. */
    @Override
    public void close() {
        cache.close();
    }

    private void onEvent(WatchEvent event) {
        try {
            state = new State<>(event.isDelete() ? fallback : values.decode(event.pair()), null);
            listeners.forEach(LatestReports::onChange);
        } catch (CodecException e) {
            state = new State<>(state.value, e);
            LOG.log(System.Logger.Level.WARNING, "{0}, so the setting ignores it: {1}", e.getMessage(), e.getCause());
        }
    }
}
