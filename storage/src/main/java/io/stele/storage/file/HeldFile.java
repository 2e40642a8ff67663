package io.stele.storage.file;

/**
 * A file whose content stays readable when another program deletes or replaces it. {@link FileStore#hold} returns one.
 * One thread at a time may use it.
 */
public interface HeldFile extends AutoCloseable {
    /** For a store in which a file that is in use cannot lose its name. */
    HeldFile ALWAYS_NAMED = new HeldFile() {
        @Override
        public boolean hasLostName() {
            return false;
        }

        @Override
        public void onRenamed(String name) {}

        @Override
        public void restore() {
            throw new IllegalStateException("the file has its name");
        }

        @Override
        public void close() {}
    };

    /** True only on proof: the name does not exist, or is that of another file. A failure to find out is none. */
    boolean hasLostName();

    /** The store has renamed the file. */
    void onRenamed(String name);

    /** Copies the content to the name, atomically and durably, and holds the copy from then on. Slow. */
    void restore();

    @Override
    void close();
}
