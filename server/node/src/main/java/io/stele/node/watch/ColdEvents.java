package io.stele.node.watch;

import io.stele.machine.MachineView;
import io.stele.machine.history.HistoryReader;

/** While the store is cold, holds back a group's step until the versions that it reads are in the page cache. */
final class ColdEvents implements MatchHandler {
    private final WatchLimits limits;
    private MachineView machine;
    private HistoryReader history;
    private boolean needsPrevious;

    ColdEvents(WatchLimits limits) {
        this.limits = limits;
    }

    void source(MachineView value, HistoryReader reader) {
        machine = value;
        history = reader;
    }

    boolean isCold() {
        return machine.isCold();
    }

    /** Whether the slice of history at the group's position is cached. */
    boolean isSliceCached(WatcherGroup group) {
        return history.fetch(group.main, group.sub, limits.sliceEvents, limits.sliceBytes, group.historyFetch);
    }

    /** Whether the versions that the batch's events replaced are cached, as far as the group's watchers need them. */
    boolean arePreviousCached(WatcherGroup group, EventBatch batch) {
        return history.fetch(group.previousFetch, () -> {
            for (int event = 0; event < batch.count(); event++) {
                if (batch.previousMain(event) != 0 && needsPrevious(group, batch, event)) {
                    history.fetchVersion(batch.previousMain(event), batch.previousSub(event));
                }
            }
        });
    }

    private boolean needsPrevious(WatcherGroup group, EventBatch batch, int event) {
        byte[] key = new byte[batch.keyLength(event)];
        batch.buffer().getBytes(batch.keyOffset(event), key);
        needsPrevious = false;
        group.match(key, key.length, this);
        return needsPrevious;
    }

    @Override
    public void onMatch(WatcherList watchers) {
        for (int i = 0; i < watchers.count() && !needsPrevious; i++) {
            needsPrevious =
                    watchers.get(i).selection != null || watchers.get(i).options.previous();
        }
    }
}
