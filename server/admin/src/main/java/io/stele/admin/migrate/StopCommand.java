package io.stele.admin.migrate;

import java.io.IOException;

/** The operator's command that stops etcd. A take-over never waits for its end. */
interface StopCommand {
    /**
     * How far the command is.
     *
     * @param hasSucceeded whether it vouches for the members whose hosts do not answer
     * @param text says so, and what the operator has to do
     */
    record Progress(boolean isRunning, boolean hasSucceeded, String text) {
        static final Progress NONE = new Progress(false, false, "stop etcd's members");
        static final Progress RUNNING =
                new Progress(true, false, "the stop command runs; if it hangs, do its work by hand");

        static Progress ended(int exitCode) {
            return new Progress(
                    false,
                    exitCode == 0,
                    "the stop command has " + (exitCode == 0 ? "succeeded" : "failed with exit code " + exitCode)
                            + "; stop etcd's members by hand if they stay");
        }
    }

    /** Throws if the command cannot run. It does not run it. */
    void check() throws IOException, InterruptedException;

    /** Starts the command anew, since an earlier run may hang. False if the operator has given none. */
    boolean start() throws IOException;

    Progress progress();
}
