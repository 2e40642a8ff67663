package io.stele.storage.page.cursor;

import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.cursor.ScanWalk.Position;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.TreeRoot;
import java.util.ArrayList;
import java.util.List;

/**
 * Stays a few steps ahead of a scan that reads the trees of a {@code ReadView} in order, so that the disk works while
 * the scan does. Reader threads bring each step's pages into the page cache, and copy its extents into an
 * {@link ExtentBatch}. It begins when the store is cold, and continues until the view is closed. Node thread.
 */
public final class ScanReadAhead {
    /** Read-ahead stops at this many steps of one scan, or buffers of all. The next chunk is always read. */
    public static final int STEPS_MAX = 8;

    /** About a second. The pages of a scan that has paused for longer may have been evicted. */
    private static final int FRESH_GENERATIONS = 2;

    private final Pages pages;
    private final DryRun dryRun;
    private final ScanWalk walk;

    /** Consecutive steps. The scan is in the first, and only the last may lack its result. */
    private final List<Step> steps = new ArrayList<>();

    public ScanReadAhead(Pages pages, TreeRoot[] trees) {
        this.pages = pages;
        dryRun = new DryRun(pages);
        walk = new ScanWalk(pages, trees);
    }

    /** See {@code ReadView.isReadyToScan}. */
    public boolean isReady(int treeId, Cursor scan, int bytes, int entries) {
        if (steps.isEmpty() && !dryRun.isCold()) {
            return true;
        }
        moveTo(new Position(treeId, scan));
        boolean isReady = hasRead(bytes, entries);
        while (steps.size() < STEPS_MAX && pages.cache().scanBuffers().usedCount() < STEPS_MAX) {
            if (!tryAddStep()) {
                break;
            }
        }
        return isReady;
    }

    /** Drops the steps that the scan has passed. */
    private void moveTo(Position at) {
        while (!steps.isEmpty() && !steps.get(0).mayContain(at)) {
            steps.remove(0).release();
        }
        if (steps.isEmpty()) {
            steps.add(new Step(at));
        }
    }

    private boolean hasRead(int bytes, int entries) {
        long readyBytes = 0;
        int readyCount = 0;
        for (int i = 0; readyBytes < bytes && readyCount < entries && (i < steps.size() || tryAddStep()); i++) {
            Step step = steps.get(i);
            if (!step.isReady()) {
                return false;
            }
            if (i > 0) { // the scan may be at the last entry of the first step
                readyBytes += step.result.bytes();
                readyCount += step.result.entryCount();
            }
        }
        return true;
    }

    /** False at the end of the trees, and while the last step's end is unknown. */
    private boolean tryAddStep() {
        Position start = steps.get(steps.size() - 1).end();
        if (start == null || start.isAfterAllTrees()) {
            return false;
        }
        Step step = new Step(start);
        steps.add(step);
        step.walkIfDue();
        return true;
    }

    /** Points at the unverified copy of an extent, if there is one. Valid until {@link #isReady} is called again. */
    boolean find(long position, int length, Slice into) {
        for (int i = 0; i < steps.size() && steps.get(i).result != null; i++) {
            if (steps.get(i).result.extents().find(position, length, into)) {
                return true;
            }
        }
        return false;
    }

    public void close() {
        steps.forEach(Step::release);
        steps.clear();
    }

    private final class Step {
        private final Position start;
        private final Fetch fetch = new Fetch();
        private long walkedGeneration;

        /** Null as long as the walk ends at an uncached page. */
        private ScanWalk.Result result;

        Step(Position start) {
            this.start = start;
        }

        boolean mayContain(Position at) {
            return !at.isBefore(start) && (result == null || at.isBefore(result.end()));
        }

        /** Null while it is unknown. */
        Position end() {
            if (result == null) {
                walkIfDue();
            }
            return result == null ? null : result.end();
        }

        boolean isReady() {
            walkIfDue();
            return result != null && !fetch.isWaiting() && !result.extents().isWaiting();
        }

        private void walkIfDue() {
            if (fetch.isWaiting() || (fetch.isComplete && dryRun.generation() - walkedGeneration < FRESH_GENERATIONS)) {
                return;
            }
            walkedGeneration = dryRun.generation();
            if (fetch.roundCount >= DryRun.ROUNDS_MAX) { // its pages do not stay cached, so the node thread waits
                walk();
                fetch.isComplete = true;
            } else if (!dryRun.runAlways(fetch, this::walk)) {
                pages.cache().onMiss();
            }
        }

        private void walk() {
            ScanWalk.Result walked = walk.walk(start);
            if (result == null) {
                result = walked;
                result.extents().start();
            }
        }

        void release() {
            if (result != null) {
                result.extents().release();
            }
        }
    }
}
