package io.stele.simulator;

import io.stele.storage.file.sim.SimDisk;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** Corrupts the disk of a stopped node: a bit flips, or a sector is zeroed, unreadable or misdirected. */
public final class Rot {
    /** No suitable file existed. */
    public static final Damage NONE = new Damage("", "nothing");

    public static final List<Kind> KINDS = List.of(Kind.values());

    /** The kinds of corruption. */
    public enum Kind implements Goal {
        ZEROED_SECTOR,
        MISDIRECTED_SECTOR,
        UNREADABLE_SECTOR,
        FLIPPED_BIT
    }

    private Rot() {}

    /** The corrupted file, empty if there is none, and a description of the damage. */
    public record Damage(String file, String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    /** Corrupts a random file. */
    public static Damage damage(SimDisk disk, SplittableRandom random, Coverage coverage) {
        return damage(disk, disk.names(), random, coverage);
    }

    /** Corrupts one of these files. */
    public static Damage damage(SimDisk disk, List<String> names, SplittableRandom random, Coverage coverage) {
        String name = names.get(random.nextInt(names.size()));
        byte[] bytes = disk.bytes(name);
        int sectors = (bytes.length + 511) / 512;
        Kind kind = KINDS.get(random.nextInt(KINDS.size()));
        if (sectors < (kind == Kind.MISDIRECTED_SECTOR ? 2 : 1)) {
            return NONE;
        }
        coverage.note(kind);
        return switch (kind) {
            case ZEROED_SECTOR -> {
                int sector = random.nextInt(sectors) * 512;
                Arrays.fill(bytes, sector, Math.min(bytes.length, sector + 512), (byte) 0);
                disk.replace(name, bytes);
                yield new Damage(name, "zeros at " + sector + " of " + name);
            }
            case MISDIRECTED_SECTOR -> {
                int from = random.nextInt(sectors - 1) * 512;
                int to = random.nextInt(sectors - 1) * 512;
                disk.copySector(name, from, to);
                yield new Damage(name, "sector " + from + " of " + name + " also at " + to);
            }
            case UNREADABLE_SECTOR -> {
                int position = usedPosition(bytes, random);
                disk.wearOut(name, position);
                yield new Damage(name, "sector " + position / 512 * 512 + " of " + name + " unreadable");
            }
            case FLIPPED_BIT -> {
                int position = usedPosition(bytes, random);
                int bit = random.nextInt(8);
                disk.flipBit(name, position, bit);
                yield new Damage(name, "bit " + bit + " of byte " + position + " of " + name);
            }
        };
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
