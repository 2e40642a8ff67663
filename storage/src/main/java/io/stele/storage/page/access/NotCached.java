package io.stele.storage.page.access;

/** Ends a lookup of a {@link DryRun} at a block that is not cached. It never leaves the dry run. */
public final class NotCached extends RuntimeException {
    @SuppressWarnings("StaticAssignmentOfThrowable") // it has no stack trace and no state
    public static final NotCached INSTANCE = new NotCached();

    private static final long serialVersionUID = 1;

    private NotCached() {
        super(null, null, false, false);
    }
}
