package io.stele.simulator;

/** A failed check: the node broke a guarantee, or the simulator is wrong. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String check;

    public Violation(String check, String message) {
        super(check + ": " + message);
        this.check = check;
    }

    public Violation(String check, String message, Throwable cause) {
        super(check + ": " + message, cause);
        this.check = check;
    }

    /** Name of the check. */
    public String check() {
        return check;
    }

    /** Runs a simulation, and returns its violation or null. Any other failure is a violation too. */
    public static Violation of(Runnable run, Trace trace) {
        try {
            run.run();
            return null;
        } catch (Violation violation) {
            trace.log("VIOLATION " + violation.getMessage());
            return violation;
        } catch (RuntimeException | Error e) {
            trace.log("FAILED " + e);
            return new Violation("no failure without a cause", e.toString(), e);
        }
    }
}
