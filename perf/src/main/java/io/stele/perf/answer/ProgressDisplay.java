package io.stele.perf.answer;

import io.stele.perf.load.PhaseListener;

/** Shows what a run is doing. */
public interface ProgressDisplay extends PhaseListener {
    void begin(String activity);

    /** Removes the progress from the screen. */
    void end();

    /** Something that the user should know, and that is no result. */
    void note(String text);
}
