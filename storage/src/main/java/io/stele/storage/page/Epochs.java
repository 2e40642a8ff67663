package io.stele.storage.page;

/** The epoch whose pages may be changed in place, and whether it has changes. Node thread. */
final class Epochs {
    private long current;
    private long checkpointed;
    private boolean isChanged;
    private boolean isChangedSinceCheckpoint;

    Epochs(long durableEpoch) {
        checkpointed = durableEpoch;
        current = durableEpoch + 1;
    }

    long current() {
        return current;
    }

    boolean isChanged() {
        return isChanged;
    }

    boolean isChangedSinceCheckpoint() {
        return isChangedSinceCheckpoint;
    }

    /** Whether neither the durable root nor the checkpoint under way can reach pages of this epoch. */
    boolean isUnfrozen(long bornEpoch) {
        return bornEpoch > checkpointed;
    }

    void noteAllocation() {
        isChanged = true;
    }

    void noteMutation() {
        isChanged = true;
        isChangedSinceCheckpoint = true;
    }

    /** Ends the current epoch, and returns it. */
    long freeze() {
        isChanged = false;
        return current++;
    }

    void onCheckpointBegun(long frozenEpoch) {
        checkpointed = frozenEpoch;
        isChangedSinceCheckpoint = false;
    }
}
