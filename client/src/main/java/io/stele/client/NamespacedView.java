package io.stele.client;

import io.stele.client.internal.kv.Namespace;
import io.stele.client.internal.kv.NamespacedKv;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A view of the keys under a prefix of another view. */
final class NamespacedView implements ClientView {
    private final ClientView whole;
    private final Namespace namespace;
    private final KvClient kv;
    private final LeaseClient lease;

    NamespacedView(ClientView whole, Namespace namespace) {
        this.whole = whole;
        this.namespace = namespace;
        kv = new KvClient(new NamespacedKv(whole.kv().calls, namespace));
        lease = whole.lease().inside(namespace.prefix());
    }

    @Override
    public KvClient kv() {
        return kv;
    }

    @Override
    public LeaseClient lease() {
        return lease;
    }

    @Override
    public Watch watch(Bytes key, WatchOptions options, WatchListener listener) {
        return whole.watch(namespace.key(key, options.fields.range), namespace.options(options), new WatchListener() {
            @Override
            public void onEvents(WatchEvents events) {
                listener.onEvents(without(events));
            }

            @Override
            public void onCreated(long revision) {
                listener.onCreated(revision);
            }

            @Override
            public void onProgress(Header upTo) {
                listener.onProgress(upTo);
            }

            @Override
            public void onDisconnected() {
                listener.onDisconnected();
            }

            @Override
            public void onReconnected() {
                listener.onReconnected();
            }

            @Override
            public void onRefused(SteleException refusal) {
                listener.onRefused(refusal);
            }

            @Override
            public void onEnd(WatchEnd end) {
                listener.onEnd(end);
            }
        });
    }

    /** Views of the same keys are equal, so that a lease session's recipes recognize its keys through either. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NamespacedView view && whole.equals(view.whole) && namespace.equals(view.namespace);
    }

    @Override
    public int hashCode() {
        return 31 * whole.hashCode() + namespace.hashCode();
    }

    private WatchEvents without(WatchEvents events) {
        List<WatchEvent> inner = new ArrayList<>(events.events().size());
        for (WatchEvent event : events.events()) {
            KeyValue previous = event.previous() == null ? null : namespace.without(event.previous());
            inner.add(new WatchEvent(event.isDelete(), namespace.without(event.pair()), previous));
        }
        return new WatchEvents(events.header(), inner, events.isFragment());
    }
}
