package io.stele.perf.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Linux's count of the bytes written to the block device that holds a directory, by all processes. */
public final class DeviceWrites {
    private static final int SECTORS_WRITTEN_FIELD = 6;
    private static final int SECTOR_BYTES = 512;

    private final Path directory;
    private final Path stat;

    public DeviceWrites(Path directory) throws IOException {
        this.directory = directory;
        long device = (Long) Files.getAttribute(directory, "unix:dev");
        long major = (device >>> 8) & 0xFFF;
        long minor = (device & 0xFF) | ((device >>> 12) & 0xFFF00);
        stat = Path.of("/sys/dev/block/" + major + ":" + minor + "/stat");
    }

    /** Writes out what is dirty, then reads the counter. NaN without a block device, as on tmpfs or an overlay. */
    public double bytes() throws IOException, InterruptedException {
        if (!Files.isReadable(stat)) {
            return Double.NaN;
        }
        if (new ProcessBuilder("sync", "-f", directory.toString())
                        .inheritIO()
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("cannot sync the file system of " + directory);
        }
        return Double.parseDouble(Files.readString(stat).trim().split(" +", -1)[SECTORS_WRITTEN_FIELD]) * SECTOR_BYTES;
    }
}
