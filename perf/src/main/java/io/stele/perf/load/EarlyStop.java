package io.stele.perf.load;

/** Why a run ended before its time. */
public enum EarlyStop {
    INTERRUPTED("the run was interrupted"),
    OUT_OF_SPACE("the run stopped early, to keep the store well below its quota");

    private final String text;

    EarlyStop(String text) {
        this.text = text;
    }

    /** For the reader of a report. */
    public String text() {
        return text;
    }
}
