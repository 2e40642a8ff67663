package io.stele.transport.platform;

import java.nio.file.Path;

/** Allocates and frees the pages of files in shared memory. */
@FunctionalInterface
public interface SparseFiles {
    /** Leaves pages to be allocated when they are touched, and to be freed with their file. */
    SparseFiles NONE = file -> null;

    /** Returns null if the file cannot be opened now, for example because a library is still loading. */
    OpenFile open(Path file);

    /** No call blocks, and a refused call has no effect. A deleted file keeps its pages until it is closed. */
    interface OpenFile extends AutoCloseable {
        /** Allocates the pages that the range lacks, and changes none of its bytes. */
        void allocate(long position, long length);

        /** Frees the pages of the range, which reads as zeros afterwards. */
        void discard(long position, long length);

        /** Call it once. */
        @Override
        void close();
    }
}
