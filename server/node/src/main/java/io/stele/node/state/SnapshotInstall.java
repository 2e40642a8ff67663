package io.stele.node.state;

import io.stele.index.KeyIndex;
import io.stele.machine.StateMachine;
import io.stele.machine.record.MachineLimits;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.agrona.CloseHelper;

/**
 * Installs a snapshot's state in place of the node's own.
 *
 * <p>The order is crash-safe: the new file is made durable, marked with the index at which it is installed, and takes
 * the place of the old one, which is {@linkplain SetAsideStates set aside}. Only then is the WAL reset. A start that
 * finds the mark and an older WAL completes the reset ({@link #logStartsOver}).
 */
public final class SnapshotInstall {
    private static final String PREFIX = "incoming";

    /** The same entries can fill a little more space in another order. */
    private static final int LAYOUT_SHARE = 16;

    /** A page file grows ahead of need, by what it has gained between two checkpoints. */
    private static final long GROWN_AHEAD_BYTES_MAX = 64L * 1024 * 1024;

    /** Pages and values each have a region that is partly filled. */
    private static final int OPEN_REGIONS = 2;

    private final FileStore files;
    private final FileStore bareFiles;
    private final UnaryOperator<PageStoreContext> pages;
    private final Supplier<KeyIndex> indices;
    private final MachineLimits limits;
    private final SetAsideStates setAside;
    private long openedCount;
    private String openedName;
    private String pendingName;
    private String placeholderName;

    /** {@code bareFiles} is the same store without the ballast, which incoming snapshots must not consume. */
    public SnapshotInstall(
            FileStore files,
            FileStore bareFiles,
            UnaryOperator<PageStoreContext> pages,
            Supplier<KeyIndex> indices,
            MachineLimits limits,
            SetAsideStates setAside) {
        this.setAside = setAside;
        this.files = files;
        this.bareFiles = bareFiles;
        this.pages = pages;
        this.indices = indices;
        this.limits = limits;
    }

    /** Deletes the snapshots that earlier runs received but did not install. */
    public static void clean(FileStore files) {
        for (String name : files.list()) {
            if (name.startsWith(PREFIX)) {
                files.delete(name);
            }
        }
    }

    public OpenState open() {
        return open(pages.apply(new PageStoreContext()));
    }

    private OpenState open(PageStoreContext context) {
        PageStore store = PageStore.open(files, context);
        KeyIndex index = null;
        try {
            index = indices.get();
            return new OpenState(store, index, new StateMachine(store, index, limits));
        } catch (RuntimeException e) {
            CloseHelper.closeAll(e::addSuppressed, index, store);
            throw e;
        }
    }

    /** An empty store for a member whose own cannot be opened, until a snapshot arrives. */
    public OpenState openPlaceholder() {
        placeholderName = PREFIX + openedCount;
        return open(pages.apply(new PageStoreContext()).fileName(placeholderName));
    }

    /** The free space that receiving a state of this size takes. The state that was replaced last gives way to it. */
    long bytesToReceive(long stateBytes) {
        long fileBytes = stateBytes
                + stateBytes / LAYOUT_SHARE
                + Math.min(stateBytes, GROWN_AHEAD_BYTES_MAX)
                + (long) OPEN_REGIONS * pages.apply(new PageStoreContext()).regionBytes();
        return Math.max(0, fileBytes - setAside.replacedBytes());
    }

    /** Creates the store for an incoming snapshot. On a full disk it fails and leaves no file behind. */
    public PageStore openIncoming() {
        setAside.onSnapshotBegun();
        openedName = PREFIX + ++openedCount;
        try {
            return PageStore.open(bareFiles, pages.apply(new PageStoreContext()).fileName(openedName));
        } catch (StorageException e) {
            for (String name : bareFiles.list()) {
                if (name.startsWith(openedName)) {
                    bareFiles.delete(name);
                }
            }
            throw e;
        }
    }

    /** A task that closes and deletes the incoming store, for the checkpoint agent, which may be using it. */
    public Runnable discarding(PageStore incoming) {
        String name = openedName;
        return () -> {
            incoming.close();
            files.delete(name);
        };
    }

    /** Closes a completely received store, which is then either installed or deleted. */
    public void stageIncoming(PageStore incoming) {
        incoming.close();
        pendingName = openedName;
    }

    public void deleteStaged() {
        files.delete(pendingName);
        pendingName = null;
    }

    boolean hasDivergedState() {
        return setAside.hasDiverged();
    }

    /** Puts the staged file in the place of the closed page file, and opens it. An empty old state is not kept. */
    OpenState installIncoming(boolean wasEmpty, boolean wasDiverged) {
        if (wasEmpty && placeholderName == null) {
            files.rename(pendingName, new PageStoreContext().fileName());
        } else {
            setAside.replacePages(pendingName, wasDiverged);
        }
        pendingName = null;
        if (placeholderName != null) {
            files.delete(placeholderName);
            placeholderName = null;
        }
        return open();
    }

    /** Whether a crash occurred between installing the state and resetting the WAL. */
    public static boolean logStartsOver(StateMachine machine, long logLastIndex, long logTermThere) {
        return machine.appliedIndex() > 0
                && machine.installedIndex() == machine.appliedIndex()
                && (logLastIndex < machine.appliedIndex() || logTermThere != machine.appliedTerm());
    }
}
