package io.stele.client;

/** An active alarm of one member. */
public record Alarm(long memberId, Kind kind) {
    /** The alarm type. */
    public enum Kind {
        /** The data exceeds the quota. Writes that add data fail until space is freed and the alarm is disarmed. */
        NOSPACE,
        /** The members' states differ. Writes fail while the alarm is active. */
        CORRUPT
    }
}
