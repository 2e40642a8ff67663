package io.stele.storage.file.sim;

import io.stele.storage.file.HeldFile;
import io.stele.storage.file.StorageException;

/** A held file of a {@link SimFileStore}. Its image stands for the inode. Only its restore meets the fault plan. */
final class SimHeldFile implements HeldFile {
    private final SimFileStore store;
    private final SimDisk disk;
    private String name;
    private SimImage image;

    /** Fails with a {@link StorageException} if there is no such file. */
    SimHeldFile(SimFileStore store, String name) {
        this.store = store;
        this.name = name;
        disk = store.disk();
        synchronized (disk) {
            image = disk.image(name);
        }
    }

    @Override
    public boolean hasLostName() {
        synchronized (disk) {
            return !disk.exists(name) || disk.image(name) != image;
        }
    }

    @Override
    public void onRenamed(String newName) {
        name = newName;
    }

    @Override
    public void restore() {
        image = store.call(DiskOperation.CREATE, name, store.allOrNothing(() -> {
            disk.allocate(image.length());
            disk.replace(name, image.bytes());
            return disk.image(name);
        }));
    }

    @Override
    public void close() {}
}
