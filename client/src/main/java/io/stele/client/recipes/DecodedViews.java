package io.stele.client.recipes;

import io.stele.client.KeyValue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The {@link DecodedValues} of a cache, one for each codec or decoder that the application still refers to. They are
 * updated in the background, so that a malformed value is reported without a read, and the {@link ChangeLog} stays
 * short. No decoder runs on the thread of the cache's watch, which locks may share.
 */
final class DecodedViews {
    /** Nothing in here may refer to the codec strongly. */
    private record Entry<C>(
            WeakReference<C> codec, Function<C, Function<KeyValue, ?>> toDecoder, DecodedValues values) {
        /** Returns null if the codec has been collected. */
        @Nullable
        Function<KeyValue, ?> decoder() {
            C present = codec.get();
            return present == null ? null : toDecoder.apply(present);
        }
    }

    private final CacheContents contents;
    private final Executor executor;
    private final Map<Object, Entry<?>> entries = new WeakHashMap<>();

    /** The changes that the background has not handled. The thread that raises it from 0 starts the work. */
    private final AtomicLong changeCount = new AtomicLong();

    private volatile boolean isUsed;

    DecodedViews(CacheContents contents, Executor executor) {
        this.contents = contents;
        this.executor = executor;
    }

    /** Equal codecs share their values. A decoder must refer to its codec, which keeps the entry while a view lives. */
    synchronized <C, T> DecodedCache<T> view(
            CacheUpdater cache, C codec, Function<C, Function<KeyValue, ?>> toDecoder) {
        Entry<?> entry = entries.get(Objects.requireNonNull(codec));
        Function<KeyValue, ?> decoder = entry == null ? null : entry.decoder();
        if (entry == null || decoder == null) {
            decoder = toDecoder.apply(codec);
            entry = new Entry<>(new WeakReference<>(codec), toDecoder, new DecodedValues(contents, decoder));
            entries.put(codec, entry);
            isUsed = true;
            onChange(); // the cache may have changed meanwhile
        }
        return new DecodedCache<>(cache, entry.values, decoder);
    }

    /** Does not block. */
    void onChange() {
        if (isUsed && changeCount.getAndIncrement() == 0) {
            executor.execute(this::work);
        }
    }

    private void work() {
        try {
            for (long count = changeCount.get(); count > 0; count = changeCount.addAndGet(-count)) {
                entries().forEach(DecodedViews::update);
            }
        } catch (OutOfMemoryError e) {
            changeCount.set(0); // the next change starts the work again
            throw e;
        }
    }

    private synchronized List<Entry<?>> entries() {
        return List.copyOf(entries.values());
    }

    private static void update(Entry<?> entry) {
        Function<KeyValue, ?> decoder = entry.decoder();
        if (decoder != null) {
            var unused = entry.values.current(decoder);
        }
    }
}
