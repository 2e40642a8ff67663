package io.stele.testkit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/** A file of {@link WindowsFiles}. */
final class WindowsChannel extends FileChannel {
    private final FileChannel file;
    private final String name;

    WindowsChannel(FileChannel file, String name) {
        this.file = file;
        this.name = name;
    }

    @Override
    public FileChannel truncate(long length) throws IOException {
        if (length < size()) {
            WindowsFiles.requireUnmapped(name);
        }
        file.truncate(length);
        return this;
    }

    @Override
    protected void implCloseChannel() throws IOException {
        file.close();
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return file.read(target);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return file.read(target, position);
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int count) throws IOException {
        return file.read(targets, offset, count);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        return file.write(source);
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
        return file.write(source, position);
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int count) throws IOException {
        return file.write(sources, offset, count);
    }

    @Override
    public long position() throws IOException {
        return file.position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
        return file.position(position);
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public void force(boolean withMetadata) throws IOException {
        file.force(withMetadata);
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
        return file.transferTo(position, count, target);
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) throws IOException {
        return file.transferFrom(source, position, count);
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long length) throws IOException {
        return file.map(mode, position, length);
    }

    @Override
    public FileLock lock(long position, long length, boolean isShared) throws IOException {
        return file.lock(position, length, isShared);
    }

    @Override
    public FileLock tryLock(long position, long length, boolean isShared) throws IOException {
        return file.tryLock(position, length, isShared);
    }
}
