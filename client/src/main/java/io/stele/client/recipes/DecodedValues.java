package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.CodecException;
import io.stele.client.KeyValue;
import io.stele.client.WatchEvent;
import io.stele.client.recipes.CacheContents.Published;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What one decoder makes of a cache's pairs. A key has the newest good value that the cache has received since the key
 * was created, whenever and however rarely this object is brought up to date. A restore discards all earlier values.
 *
 * <p>Only a key's newest pair is decoded, and older ones only while that is malformed. So a slow decoder skips values
 * and does not fall further behind. The caller passes the decoder in, because {@link DecodedViews} holds it weakly.
 */
final class DecodedValues {
    private static final System.Logger LOG = System.getLogger(DecodedCache.class.getName());

    /**
     * @param good each key's last good pair, with its value
     * @param malformed the source's pairs that cannot be decoded, each with its {@link CodecException}
     */
    record State(PairTree source, ChangeLog position, long restoreCount, PairTree good, PairTree malformed) {
        private static State empty(ChangeLog position, long restoreCount) {
            return new State(PairTree.EMPTY, position, restoreCount, PairTree.EMPTY, PairTree.EMPTY);
        }

        private boolean isAt(Published published) {
            return source.equals(published.version().tree()) && position.equals(published.position());
        }
    }

    private final CacheContents contents;
    private volatile State state;

    DecodedValues(CacheContents contents, Function<KeyValue, ?> decoder) {
        this.contents = contents;
        Published first = contents.published();
        state = new Update(State.empty(first.position(), first.version().restoreCount()), decoder).to(first);
    }

    /** Returns the last good pair of a key, or null. It decodes nothing if the shown pair is known to be good. */
    @Nullable
    CachedPair find(CachedPair shown, Function<KeyValue, ?> decoder) {
        CachedPair known = state.good.find(shown.key);
        return known != null && known.pair().equals(shown.pair())
                ? known
                : current(decoder).good.find(shown.key);
    }

    /** Returns the state for what the cache shows now. */
    State current(Function<KeyValue, ?> decoder) {
        State last = state;
        return last.isAt(contents.published()) ? last : advance(decoder);
    }

    private synchronized State advance(Function<KeyValue, ?> decoder) {
        Published target = contents.published();
        State last = state;
        if (!last.isAt(target)) {
            long restoreCount = target.version().restoreCount();
            State from = last.restoreCount == restoreCount ? last : State.empty(last.position, restoreCount);
            state = new Update(from, decoder).to(target);
        }
        return state;
    }

    /** Builds the next state. */
    private static final class Update {
        private final State from;
        private final Function<KeyValue, ?> decoder;
        private PairTree good;
        private PairTree malformed;

        Update(State from, Function<KeyValue, ?> decoder) {
            this.from = from;
            this.decoder = decoder;
            good = from.good;
            malformed = from.malformed;
        }

        State to(Published target) {
            PairTree source = target.version().tree();
            from.source.forEachNotIn(source, old -> forgetIfDeleted(old, source.find(old.key())));
            source.forEachNotIn(from.source, this::add);
            if (malformed.size > 0) {
                List<WatchEvent> events = from.position.until(target.position(), from.restoreCount);
                for (int i = events.size() - 1; i >= 0; i--) {
                    addIfLastGood(events.get(i));
                }
            }
            return new State(source, target.position(), from.restoreCount, good, malformed);
        }

        private void forgetIfDeleted(KeyValue old, @Nullable CachedPair successor) {
            Bytes key = old.key();
            if (malformed.find(key) != null) {
                malformed = malformed.without(key);
            }
            if (successor == null || successor.pair().createRevision() != old.createRevision()) {
                good = good.without(key);
            }
        }

        private void add(KeyValue pair) {
            CodecException failure = tryDecode(pair);
            if (failure != null) {
                malformed = malformed.with(new CachedPair(pair, Optional.of(failure)));
                LOG.log(
                        System.Logger.Level.WARNING,
                        "{0}, so the decoded cache ignores it: {1}",
                        failure.getMessage(),
                        failure.getCause());
            }
        }

        /** The event may be older than the state, if a reader's own write has overtaken the cache's watch. */
        private void addIfLastGood(WatchEvent event) {
            KeyValue pair = event.pair();
            CachedPair stored = malformed.find(pair.key());
            CachedPair kept = good.find(pair.key());
            if (stored != null
                    && !event.isDelete()
                    && pair.createRevision() == stored.pair().createRevision()
                    && pair.modRevision() < stored.pair().modRevision()
                    && (kept == null || pair.modRevision() > kept.pair().modRevision())) {
                var unused = tryDecode(pair); // the key is already reported as malformed
            }
        }

        /** Returns null if the pair is good, and is now its key's value. */
        private @Nullable CodecException tryDecode(KeyValue pair) {
            Object value;
            try {
                value = Objects.requireNonNull(decoder.apply(pair), "the decoder returned null");
            } catch (CodecException e) {
                return new CodecException(pair, Objects.requireNonNullElse(e.getCause(), e));
            } catch (OutOfMemoryError e) {
                throw e; // the value may be good
            } catch (Exception | Error e) { // Kotlin throws checked exceptions, and a parser can overflow the stack
                return new CodecException(pair, e);
            }
            good = good.with(new CachedPair(pair, Optional.of(value)));
            return null;
        }
    }
}
