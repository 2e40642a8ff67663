package io.stele.client;

/** An active alarm of one member. */
public record Alarm(long memberId, Kind kind) {
    /** The alarm type. */
    public enum Kind {
        /** The data exceeds the quota. Writes that add data fail until space is freed and the alarm is disarmed. */
        NOSPACE(1),
        /** The members' states differ. Writes fail while the alarm is active. */
        CORRUPT(2);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }
    }
}
