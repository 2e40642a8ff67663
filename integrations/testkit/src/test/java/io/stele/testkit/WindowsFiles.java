package io.stele.testkit;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A default file system for Linux with the restrictions of Windows. It has no POSIX attributes and no {@code /proc},
 * {@code /sys} or {@code /dev}. A directory cannot be opened, and a mapped file cannot be shortened, deleted or
 * replaced. It does not see calls through {@link java.io.File}.
 */
public final class WindowsFiles extends FileSystemProvider {
    private final FileSystemProvider linux;
    private final FileSystem linuxFiles;
    private final FileSystem files = new Restricted();

    public WindowsFiles(FileSystemProvider linux) {
        this.linux = linux;
        linuxFiles = linux.getFileSystem(URI.create("file:///"));
    }

    private final class Wrapper implements InvocationHandler {
        private final Path path;

        Wrapper(Path path) {
            this.path = path;
        }

        @Override
        public Object invoke(Object self, Method method, Object[] arguments) throws Throwable {
            if (method.getName().equals("getFileSystem")) {
                return files;
            }
            if (method.isDefault()) {
                return InvocationHandler.invokeDefault(self, method, arguments);
            }
            if (arguments != null && arguments[0] instanceof Path other) {
                arguments[0] = unwrap(other);
            }
            try {
                Object result = method.invoke(path, arguments);
                return result instanceof Path other ? wrap(other) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
    }

    private Path wrap(Path path) {
        return (Path) Proxy.newProxyInstance(
                WindowsFiles.class.getClassLoader(), new Class<?>[] {Path.class}, new Wrapper(path));
    }

    private static Path unwrap(Path path) {
        return path instanceof Proxy ? ((Wrapper) Proxy.getInvocationHandler(path)).path : path;
    }

    private Path real(Path path) {
        return path.toString().matches("/(proc|sys|dev)(/.*)?")
                ? linuxFiles.getPath("/nonexistent" + path)
                : unwrap(path);
    }

    /** The kernel's list of mappings has the current name of each file. */
    static void requireUnmapped(String file) throws IOException {
        try (InputStream maps = new FileInputStream("/proc/self/maps")) {
            if (new String(maps.readAllBytes(), StandardCharsets.UTF_8).contains(" " + file + "\n")) {
                throw new AccessDeniedException(file, null, "the file is mapped");
            }
        }
    }

    private static void requireBasic(boolean isBasic) {
        if (!isBasic) {
            throw new UnsupportedOperationException("no POSIX attributes");
        }
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        requireBasic(attributes.length == 0);
        if (Files.isDirectory(path)) {
            throw new AccessDeniedException(path.toString());
        }
        FileChannel channel = linux.newFileChannel(real(path), options);
        return new WindowsChannel(channel, path.toAbsolutePath().toString());
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        requireBasic(attributes.length == 0);
        linux.createDirectory(real(path));
    }

    @Override
    public void delete(Path path) throws IOException {
        requireUnmapped(path.toAbsolutePath().toString());
        linux.delete(real(path));
    }

    @Override
    public void move(Path from, Path to, CopyOption... options) throws IOException {
        requireUnmapped(to.toAbsolutePath().toString());
        linux.move(real(from), real(to), options);
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return type == BasicFileAttributeView.class ? linux.getFileAttributeView(real(path), type, options) : null;
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        requireBasic(type == BasicFileAttributes.class);
        return linux.readAttributes(real(path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) throws IOException {
        requireBasic(!names.matches("(unix|posix):.*"));
        return linux.readAttributes(real(path), names, options);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path path, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> all = linux.newDirectoryStream(real(path), entry -> filter.accept(wrap(entry)))) {
            all.forEach(entry -> entries.add(wrap(entry)));
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return entries.iterator();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        return files;
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> settings) {
        throw new FileSystemAlreadyExistsException();
    }

    @Override
    public String getScheme() {
        return linux.getScheme();
    }

    @Override
    public Path getPath(URI uri) {
        return wrap(linux.getPath(uri));
    }

    @Override
    public void copy(Path from, Path to, CopyOption... options) throws IOException {
        linux.copy(real(from), real(to), options);
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return linux.isSameFile(real(one), real(other));
    }

    @Override
    public boolean isHidden(Path path) throws IOException {
        return linux.isHidden(real(path));
    }

    @SuppressWarnings("checkstyle:mountTable") // it only passes the call on
    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return linux.getFileStore(real(path));
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        linux.checkAccess(real(path), modes);
    }

    @Override
    public void setAttribute(Path path, String name, Object value, LinkOption... options) throws IOException {
        linux.setAttribute(real(path), name, value, options);
    }

    private final class Restricted extends FileSystem {
        @Override
        public FileSystemProvider provider() {
            return WindowsFiles.this;
        }

        @Override
        public Set<String> supportedFileAttributeViews() {
            return Set.of("basic");
        }

        @Override
        public Path getPath(String first, String... more) {
            return wrap(linuxFiles.getPath(first, more));
        }

        @Override
        public void close() throws IOException {
            linuxFiles.close();
        }

        @Override
        public boolean isOpen() {
            return linuxFiles.isOpen();
        }

        @Override
        public boolean isReadOnly() {
            return linuxFiles.isReadOnly();
        }

        @Override
        public String getSeparator() {
            return linuxFiles.getSeparator();
        }

        @Override
        public Iterable<Path> getRootDirectories() {
            return linuxFiles.getRootDirectories();
        }

        @Override
        public Iterable<FileStore> getFileStores() {
            return linuxFiles.getFileStores();
        }

        @Override
        public PathMatcher getPathMatcher(String pattern) {
            return linuxFiles.getPathMatcher(pattern);
        }

        @Override
        public UserPrincipalLookupService getUserPrincipalLookupService() {
            return linuxFiles.getUserPrincipalLookupService();
        }

        @Override
        public WatchService newWatchService() throws IOException {
            return linuxFiles.newWatchService();
        }
    }
}
