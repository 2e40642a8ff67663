package io.stele.transport.platform;

import java.nio.file.Path;

/** Allocates and frees the pages of files in shared memory. Neither call blocks, and a refused call has no effect. */
public interface SparseFiles {
    /** Leaves pages to be allocated when they are touched, and to be freed with their file. */
    SparseFiles NONE = new SparseFiles() {
        @Override
        public boolean isReady() {
            return false;
        }

        @Override
        public void allocate(Path file, long position, long length) {}

        @Override
        public void discard(Path file, long position, long length) {}
    };

    /** Whether the other methods work yet. They may need a library that is still loading. */
    boolean isReady();

    /** Allocates the pages that the range lacks, and changes none of its bytes. */
    void allocate(Path file, long position, long length);

    /** Frees the pages of the range, which reads as zeros afterwards. */
    void discard(Path file, long position, long length);
}
