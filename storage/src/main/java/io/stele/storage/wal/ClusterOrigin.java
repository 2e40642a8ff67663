package io.stele.storage.wal;

import java.util.SplittableRandom;

/**
 * The bootstrap, restore or forced recovery from which a data directory's timeline descends. The cluster ID cannot tell
 * that, because it follows from names and addresses.
 *
 * @param id a random number of {@link #ID_BITS} bits; 0 if none was drawn
 * @param status whether the origin can still change
 */
public record ClusterOrigin(long id, Status status) {
    public static final int ID_BITS = 56;

    /** The origin of a directory on which no member has run yet. */
    public static final ClusterOrigin UNDRAWN = new ClusterOrigin(0, Status.PROVISIONAL);

    /** The origin of every cluster that a release without origins has created. */
    public static final ClusterOrigin LEGACY = new ClusterOrigin(0, Status.LEGACY);

    /** The codes are stored and sent to peers. */
    public enum Status {
        /** A release without origins has taken part in the timeline, so other members may have no ID or another. */
        LEGACY(0),
        /** The member has accepted no write yet, and takes the origin of its leader. */
        PROVISIONAL(1),
        /** The members have agreed on the ID. */
        SETTLED(2);

        private final int code;

        Status(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        /** Null for an unknown code. */
        public static Status of(int code) {
            for (Status status : values()) {
                if (status.code == code) {
                    return status;
                }
            }
            return null;
        }
    }

    public ClusterOrigin {
        if (id >>> ID_BITS != 0 || status == null) {
            throw new IllegalArgumentException("invalid cluster origin: ID " + id + ", status " + status);
        }
    }

    /** A new origin. {@code seed} must differ for each. */
    public static ClusterOrigin draw(long seed, Status status) {
        return new ClusterOrigin(new SplittableRandom(seed).nextLong(1, 1L << ID_BITS), status);
    }

    public ClusterOrigin with(Status newStatus) {
        return new ClusterOrigin(id, newStatus);
    }

    public boolean isProvisional() {
        return status == Status.PROVISIONAL;
    }

    public boolean isLegacy() {
        return status == Status.LEGACY;
    }

    /** Whether both name the same timeline. */
    public boolean matches(ClusterOrigin other) {
        return (id != 0 && id == other.id) || (isLegacy() && other.isLegacy());
    }

    @Override
    public String toString() {
        return switch (status) {
            case LEGACY -> "legacy";
            case PROVISIONAL -> "provisional";
            case SETTLED -> Long.toHexString(id);
        };
    }
}
