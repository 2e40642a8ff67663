package io.stele.server.node.state;

import io.stele.index.KeyIndex;
import io.stele.server.machine.StateMachine;
import io.stele.server.machine.record.MachineLimits;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.agrona.CloseHelper;

/**
 * Puts the state of a snapshot in the place of the node's own.
 *
 * <p>The order makes a crash harmless: the new file is durable, with a mark that says which entry it was installed at,
 * before it is renamed over the old one, atomically; the log starts over after that. A start that finds the mark and a
 * log from before it lets the log start over ({@link #logStartsOver}).
 */
public final class StateExchange {
    private static final String PREFIX = "incoming";

    private final FileStore files;
    private final FileStore bareFiles;
    private final UnaryOperator<PageStoreContext> pages;
    private final Supplier<KeyIndex> indices;
    private final MachineLimits limits;
    private long openedCount;
    private String openedName;
    private String pendingName;
    private String placeholderName;

    /** {@code bareFiles} are the same without the ballast: it is not there for states that are on their way. */
    public StateExchange(
            FileStore files,
            FileStore bareFiles,
            UnaryOperator<PageStoreContext> pages,
            Supplier<KeyIndex> indices,
            MachineLimits limits) {
        this.files = files;
        this.bareFiles = bareFiles;
        this.pages = pages;
        this.indices = indices;
        this.limits = limits;
    }

    /** Removes what earlier lives have received and not installed. */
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

    /** An empty store for a member whose own cannot be opened, until another state comes. */
    public OpenState openPlaceholder() {
        placeholderName = PREFIX + openedCount;
        return open(pages.apply(new PageStoreContext()).fileName(placeholderName));
    }

    public long freeBytes() {
        return bareFiles.freeBytes();
    }

    /** Fails without leaving anything behind where there is no space. */
    public PageStore openIncoming() {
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

    /** For the checkpoint agent, which may be at work on it. */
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

    /** Renames the staged file over the closed page file, and opens it. */
    OpenState installIncoming() {
        files.rename(pendingName, new PageStoreContext().fileName());
        pendingName = null;
        if (placeholderName != null) {
            files.delete(placeholderName);
            placeholderName = null;
        }
        return open();
    }

    /** Whether a crash has come between the exchange of the state and that of the log. */
    public static boolean logStartsOver(StateMachine machine, long logLastIndex, long logTermThere) {
        return machine.appliedIndex() > 0
                && machine.installedIndex() == machine.appliedIndex()
                && (logLastIndex < machine.appliedIndex() || logTermThere != machine.appliedTerm());
    }
}
