package io.stele.storage.page;

import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.space.BlockMap;

/**
 * Where the pages and the values would end if they were packed together. Both need space for their live data, for the
 * data that checkpoints retain, and for their share of the expected growth.
 */
final class ShrinkTarget {
    /** Slack beyond the live pages, as a share of them. The file must be able to shrink by as much again. */
    private static final int PAGE_SLACK_SHARE = 64;

    /** The same for values, whose holes do not all fit the next value. */
    private static final int VALUE_SLACK_SHARE = 32;

    private final SpaceAccounts accounts;
    private final int stepBlocks;
    private final BlockMap map;
    private final ValueSpace values;
    private final int blockBytes;
    private final int regionBlocks;
    private long pageBytesAtCheckpoint;
    private long valueBytesAtCheckpoint;

    ShrinkTarget(PageFile file, BlockMap map, ValueSpace values, SpaceAccounts accounts, int regionBlocks) {
        this.accounts = accounts;
        stepBlocks = file.stepBlocks();
        this.regionBlocks = regionBlocks;
        this.map = map;
        this.values = values;
        blockBytes = file.meta().blockBytes;
        noteUse();
    }

    /** Records what is in use now, older states included: the next checkpoint is likely to need the same. */
    void noteUse() {
        pageBytesAtCheckpoint = (map.usedCount() - (long) values.regionCount() * regionBlocks) * blockBytes;
        valueBytesAtCheckpoint = values.liveBytes() + values.awaitingBytes();
    }

    /** Whether moving could shorten the file by enough to pay for a pass over the whole store. */
    boolean isFileTooLong() {
        int valueRegions = valueRegions();
        long needed =
                valueRegions == 0 ? pageBlocks() : (divideUp(pageBlocks(), regionBlocks) + valueRegions) * regionBlocks;
        long slack = map.liveCount() / PAGE_SLACK_SHARE + values.liveBytes() / VALUE_SLACK_SHARE / blockBytes;
        return map.usedEnd() > needed + slack;
    }

    /** The block below which all pages fit, around the regions that hold values. */
    int pageEnd() {
        long left = pageBlocks();
        int region = 0;
        while (values.holdsValues(region) || left > regionBlocks) {
            left -= values.holdsValues(region) ? 0 : regionBlocks;
            region++;
        }
        return (int) Math.min(Integer.MAX_VALUE, (long) region * regionBlocks + left);
    }

    /** The first region that the pages will not need. */
    int firstSpareRegion(int pageEnd) {
        return (int) divideUp(pageEnd, regionBlocks);
    }

    /** The region below which all values fit, around the regions that pages use or will need. */
    int valueEndRegion(int pageEnd) {
        int region = 0;
        for (int left = valueRegions(), end = map.capacity() / regionBlocks; left > 0 && region < end; region++) {
            boolean isSpare = region >= firstSpareRegion(pageEnd) && map.isRegionFree(region);
            left -= isSpare || values.holdsValues(region) ? 1 : 0;
        }
        return region;
    }

    private long pageBlocks() {
        long bytes = needed((long) map.liveCount() * blockBytes, pageBytesAtCheckpoint, PAGE_SLACK_SHARE);
        return divideUp(bytes / blockBytes, stepBlocks) * stepBlocks;
    }

    private int valueRegions() {
        long bytes = needed(values.liveBytes(), valueBytesAtCheckpoint, VALUE_SLACK_SHARE);
        return (int) divideUp(bytes, (long) regionBlocks * blockBytes);
    }

    private long needed(long liveBytes, long bytesAtCheckpoint, int slackShare) {
        long growth = (long) (accounts.expectedGrowth() * ((double) liveBytes / (double) accounts.usedBytes()));
        return Math.max(liveBytes, bytesAtCheckpoint) + liveBytes / slackShare + growth;
    }

    private static long divideUp(long value, long divisor) {
        return (value + divisor - 1) / divisor;
    }
}
