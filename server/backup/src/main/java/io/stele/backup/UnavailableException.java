package io.stele.backup;

/**
 * The destination did not deliver, which says nothing about the backup. It is unchecked and not a {@link
 * BackupException}, so that it passes every decoder and every handler of damage unchanged.
 */
public final class UnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String problem;
    private final String advice;
    private final transient BackupFile file;

    UnavailableException(String problem, String advice, Throwable cause, BackupFile file) {
        super(problem + advice, cause);
        this.problem = problem;
        this.advice = advice;
        this.file = file;
    }

    /** The same failure, with the file that was being read. */
    public UnavailableException in(BackupFile unread) {
        return new UnavailableException(problem, advice, getCause(), unread);
    }

    /** The same failure, with other words on what to do. */
    public UnavailableException advising(String otherAdvice) {
        return new UnavailableException(problem, otherAdvice, getCause(), file);
    }

    /** What failed, without the advice. */
    public String problem() {
        return problem;
    }

    /** Null if it is not known. */
    public BackupFile file() {
        return file;
    }

    /** See {@link IoFailures#isRefusal}. */
    public boolean isRefusal() {
        return IoFailures.isRefusal(getCause());
    }
}
