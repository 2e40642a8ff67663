package io.stele.server.inquiry;

import io.stele.backup.BackupStore;
import io.stele.backup.CheckedStore;
import io.stele.backup.RetryPolicy;
import io.stele.backup.destination.BackupStores;
import io.stele.machine.record.MemberRecord;
import io.stele.node.recovery.rules.RevisionJump;
import io.stele.protocol.PrintableText;
import io.stele.server.directory.StoredRevision;
import io.stele.server.network.PeerNetwork;
import io.stele.settings.BackupConfig;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.transport.peer.PeerDialer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Finds the highest revision that a restore or a recovery must pass, for {@link RevisionJump}. It asks all its sources
 * at once, and does without those that fail, because a cluster must be recoverable when all else is lost.
 *
 * <p>The sources are the member's data and WAL, also if they are damaged; the directories and page files that were set
 * aside on its host or volume; all timelines in its continuous backup; the other members that answer; and the clock.
 */
public final class KnownRevision {
    private static final Logger LOG = LoggerFactory.getLogger(KnownRevision.class);
    private static final int MEMBER_TIMEOUT_MS = 3_000;

    /** For a backup's destination or a name lookup that hangs. */
    private static final long SOURCE_TIMEOUT_SECONDS = 30;

    private final ServerConfig config;
    private final List<CompletableFuture<Long>> answers = new ArrayList<>();

    public KnownRevision(ServerConfig config) {
        this.config = config;
    }

    /** In a member's own process: from its disks, its backup, its clock and the other members. */
    public static long find(ServerConfig config, PeerDialer dialer, List<MemberRecord> others) {
        KnownRevision known =
                new KnownRevision(config).readClock().readDisks().readBackup(stores -> stores.destination(false));
        others.stream()
                .flatMap(member -> member.peerUrls().stream())
                .forEach(url -> known.ask(
                        url,
                        Level.INFO,
                        () -> revisionAt(
                                dialer, ListenUrl.parseList("member", url).get(0))));
        return known.await();
    }

    /** Adds the clock, for the timelines that have left no trace in the other sources. */
    public KnownRevision readClock() {
        answers.add(CompletableFuture.completedFuture(RevisionJump.ofClock(System.currentTimeMillis())));
        return this;
    }

    /** Adds the member's {@link StoredRevision}. */
    public KnownRevision readDisks() {
        return ask(
                config.dataDirectory().toString(),
                Level.WARN,
                () -> StoredRevision.of(config.dataDirectory(), config.walDirectory()));
    }

    /** Adds the member's continuous backup, if it has one. {@code open} gives its destination. */
    public KnownRevision readBackup(Function<BackupStores, BackupStore> open) {
        BackupConfig backup = config.backup();
        if (!backup.isEnabled()) {
            return this;
        }
        BackupStores stores = new BackupStores(backup.directory(), backup.storage(), null);
        return ask(
                "the backup",
                Level.WARN,
                () -> BackupStores.revisionMax(CheckedStore.forCommand(open.apply(stores), RetryPolicy.none())));
    }

    /** Adds the members that answer, whichever timeline they belong to. */
    public KnownRevision askMembers(List<InitialMember> members) {
        for (InitialMember member : members) {
            ListenUrl url = member.peerUrls().get(0);
            ask(member.name(), Level.DEBUG, () -> revisionAt(dialerFor(url), url));
        }
        return this;
    }

    /** Waits for all sources. */
    public long await() {
        return answers.stream().mapToLong(CompletableFuture::join).reduce(RevisionJump.UNKNOWN, Math::max);
    }

    private PeerDialer dialerFor(ListenUrl url) {
        return PeerNetwork.newDialer(config.cluster(), url.isTls() ? PeerNetwork.clientTls(config.peerTls()) : null);
    }

    private static long revisionAt(PeerDialer dialer, ListenUrl url) throws IOException {
        try (AdminConnection member = AdminConnection.open(dialer, PeerNetwork.address(url), MEMBER_TIMEOUT_MS)) {
            return member.status().revision();
        }
    }

    private KnownRevision ask(String source, Level failureLevel, Callable<Long> question) {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        Thread asker = new Thread(
                () -> {
                    try {
                        answer.complete(question.call());
                    } catch (Exception e) {
                        answer.completeExceptionally(e);
                    }
                },
                "stele-revision");
        asker.setDaemon(true);
        asker.start();
        answers.add(answer.orTimeout(SOURCE_TIMEOUT_SECONDS, TimeUnit.SECONDS).exceptionally(failure -> {
            LOG.atLevel(failureLevel)
                    .log(
                            "continuing without the highest revision of {}: {}",
                            PrintableText.of(source),
                            PrintableText.of(failure.toString()));
            return RevisionJump.UNKNOWN;
        }));
        return this;
    }
}
