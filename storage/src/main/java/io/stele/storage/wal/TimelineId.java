package io.stele.storage.wal;

import java.util.SplittableRandom;

/**
 * Names the bootstrap, restore or forced recovery with which a data directory's timeline began. The cluster ID cannot
 * tell that, because it follows from names and addresses.
 *
 * @param id a random number of {@link #ID_BITS} bits; 0 if none was drawn
 * @param status whether the timeline ID can still change
 */
public record TimelineId(long id, Status status) {
    public static final int ID_BITS = 56;

    /** The timeline ID of a directory on which no member has run yet. */
    public static final TimelineId UNDRAWN = new TimelineId(0, Status.PROVISIONAL);

    /** The timeline ID of every cluster that a release without timeline IDs has created. */
    public static final TimelineId LEGACY = new TimelineId(0, Status.LEGACY);

    /** The codes are stored and sent to peers. */
    public enum Status {
        /**
         * A release without timeline IDs has taken part in the timeline, so other members may have no ID or another.
         */
        LEGACY(0),
        /** The member has accepted no write yet, and takes the timeline ID of its leader. */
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

    public TimelineId {
        if (id >>> ID_BITS != 0 || status == null) {
            throw new IllegalArgumentException("invalid timeline ID " + id + ", status " + status);
        }
    }

    /** A new timeline ID. {@code seed} must differ for each. */
    public static TimelineId draw(long seed, Status status) {
        return new TimelineId(new SplittableRandom(seed).nextLong(1, 1L << ID_BITS), status);
    }

    public TimelineId with(Status newStatus) {
        return new TimelineId(id, newStatus);
    }

    public boolean isProvisional() {
        return status == Status.PROVISIONAL;
    }

    public boolean isLegacy() {
        return status == Status.LEGACY;
    }

    /** Whether both name the same timeline. */
    public boolean matches(TimelineId other) {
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
