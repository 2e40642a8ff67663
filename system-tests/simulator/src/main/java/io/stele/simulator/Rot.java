package io.stele.simulator;

import io.stele.storage.file.sim.SimDisk;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** Corrupts the disk of a stopped node: a bit flips, or a sector is zeroed, unreadable or misdirected. */
public final class Rot {
    /** No suitable file existed. */
    public static final Damage NONE = new Damage("", "nothing");

    private Rot() {}

    /** The corrupted file, empty if there is none, and a description of the damage. */
    public record Damage(String file, String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    /** Corrupts a random file. */
    public static Damage damage(SimDisk disk, SplittableRandom random) {
        return damage(disk, disk.names(), random);
    }

    /** Corrupts one of these files. */
    public static Damage damage(SimDisk disk, List<String> names, SplittableRandom random) {
        String name = names.get(random.nextInt(names.size()));
        byte[] bytes = disk.bytes(name);
        if (bytes.length == 0) {
            return NONE;
        }
        int sectors = (bytes.length + 511) / 512;
        switch (random.nextInt(12)) {
            case 0 -> {
                int sector = random.nextInt(sectors) * 512;
                Arrays.fill(bytes, sector, Math.min(bytes.length, sector + 512), (byte) 0);
                disk.replace(name, bytes);
                return new Damage(name, "zeros at " + sector + " of " + name);
            }
            case 1 -> {
                if (sectors < 2) {
                    return NONE;
                }
                int from = random.nextInt(sectors - 1) * 512;
                int to = random.nextInt(sectors - 1) * 512;
                disk.copySector(name, from, to);
                return new Damage(name, "sector " + from + " of " + name + " also at " + to);
            }
            case 8, 9, 10, 11 -> {
                int position = usedPosition(bytes, random);
                disk.wearOut(name, position);
                return new Damage(name, "sector " + position / 512 * 512 + " of " + name + " unreadable");
            }
            default -> {
                int position = usedPosition(bytes, random);
                int bit = random.nextInt(8);
                disk.flipBit(name, position, bit);
                return new Damage(name, "bit " + bit + " of byte " + position + " of " + name);
            }
        }
    }

    /** Prefers a non-zero byte: files are mostly empty, and corrupting unused space tests nothing. */
    private static int usedPosition(byte[] bytes, SplittableRandom random) {
        int position = random.nextInt(bytes.length);
        for (int i = 0; i < 4096 && bytes[position] == 0; i++) {
            position = random.nextInt(bytes.length);
        }
        return position;
    }
}
