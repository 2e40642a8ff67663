package io.stele.admin.check;

import io.stele.index.AbsentKeyIndex;
import io.stele.machine.FeatureLevel;
import io.stele.machine.StateCheck;
import io.stele.machine.StateMachine;
import io.stele.machine.index.Index;
import io.stele.machine.index.IndexCatalog;
import io.stele.machine.record.MachineLimits;
import io.stele.node.recovery.DirectoryVersions;
import io.stele.node.recovery.rules.Survivor;
import io.stele.node.state.SetAsideStates;
import io.stele.node.state.SnapshotInstall;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageCheck;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.WalCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks a data directory offline without changing it: superblock copies, every WAL record, every page, the state's
 * consistency, and that the WAL continues from the checkpoint.
 */
public final class DirectoryCheck {

    private final FileStore files;
    private final Consumer<String> progress;
    private final List<String> problems = new ArrayList<>();
    private long walFirst;
    private long walLast;

    /**
     * Creates a check.
     *
     * @param progress receives one line for each part that is intact
     */
    public DirectoryCheck(FileStore files, Consumer<String> progress) {
        this.files = files;
        this.progress = progress;
    }

    /** Returns one line for each problem. A newer format throws instead. */
    public List<String> run() {
        part("versions", () -> DirectoryVersions.check(files, FeatureLevel.CURRENT));
        part("superblock", this::checkSuperblock);
        part("WAL", this::checkLog);
        boolean pagesAreIntact = part("pages", this::checkPages);
        if (pagesAreIntact) {
            part("state", this::checkState);
        }
        if (Superblock.exists(files)) {
            part("recovery", () -> describeSurvivor(pagesAreIntact));
        }
        return problems;
    }

    private void describeSurvivor(boolean pagesAreIntact) {
        Survivor stored = StoredSurvivor.read(files);
        progress.accept("recovery: "
                + new Survivor(stored.timelineId(), stored.log(), stored.isFenced() || !pagesAreIntact).describe());
    }

    private boolean part(String name, Runnable check) {
        int before = problems.size();
        try {
            check.run();
        } catch (StorageException e) {
            problems.add(name + ": " + e.getMessage());
        }
        return problems.size() == before;
    }

    private void checkSuperblock() {
        if (!Superblock.exists(files)) {
            problems.add("superblock: file is missing; this is not a data directory, or it was emptied");
            return;
        }
        int valid = Superblock.validCopies(files);
        if (valid < Superblock.copyCount()) {
            problems.add("superblock: only " + valid + " of " + Superblock.copyCount() + " copies are valid and agree");
            return;
        }
        progress.accept("superblock: " + valid + " copies agree, feature level " + Superblock.featureLevel(files)
                + ", cluster origin " + Superblock.timelineId(files));
    }

    private void checkLog() {
        WalCheck.Report report = WalCheck.run(files);
        report.problems().forEach(problem -> problems.add("WAL: " + problem));
        walFirst = report.firstIndex();
        walLast = report.lastIndex();
        if (report.isIntact()) {
            progress.accept("WAL: " + report.recordCount() + " records in " + report.segmentCount()
                    + " segments, entries " + walFirst + " to " + walLast);
        }
    }

    private PageStoreContext pageContext() {
        return new PageStoreContext().fileName(SetAsideStates.pageFile(files));
    }

    private void checkPages() {
        PageStoreContext context = pageContext();
        if (!files.exists(context.fileName())) {
            problems.add("pages: there is no file '" + context.fileName() + "'");
            return;
        }
        PageCheck.Report report = PageCheck.check(files, context.fileName());
        report.problems().forEach(problem -> problems.add("pages: " + problem));
        if (report.isClean()) {
            progress.accept("pages: " + report.pages() + " pages, " + report.runs() + " large values, "
                    + report.entries() + " entries");
        }
    }

    private void checkState() {
        try (PageStore store = PageStore.open(files, pageContext())) {
            StateMachine machine = new StateMachine(store, new AbsentKeyIndex(), new MachineLimits());
            StateCheck.run(machine).forEach(problem -> problems.add("state: " + problem));
            IndexCatalog catalog = machine.indexes().catalog();
            for (Index each : problems.isEmpty() ? catalog.all() : List.<Index>of()) {
                progress.accept("index " + each.name() + ": " + catalog.indexedCount(each) + " of "
                        + catalog.keyCount(each) + " keys indexed, " + catalog.unparsableCount(each) + " unparsable");
            }
            boolean startsOver = SnapshotInstall.logStartsOver(machine, walLast, machine.appliedTerm());
            if (!startsOver && (walFirst > machine.appliedIndex() + 1 || walLast < machine.appliedIndex())) {
                problems.add("state: the pages end at entry " + machine.appliedIndex() + ", but the WAL holds entries "
                        + walFirst + " to " + walLast);
            }
            progress.accept("state: " + machine.keyCount() + " keys at revision " + machine.revision()
                    + ", applied up to entry " + machine.appliedIndex());
        }
    }
}
