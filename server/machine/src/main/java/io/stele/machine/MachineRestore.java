package io.stele.machine;

import io.stele.machine.auth.AuthTable;
import io.stele.machine.auth.TokenTable;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.MemberRecord;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.cursor.Cursor;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Turns the state of one cluster into the first state of another. */
public final class MachineRestore {
    private MachineRestore() {}

    /** The newest revision of a store that no state machine is using. */
    public static long revision(PageStore store) {
        return new MachineMetadata(store.userMetadata()).revision();
    }

    /**
     * Replaces the members, and drops their alarms, the downgrade target and the mark of a new cluster. The cluster
     * starts at the same log index with an empty log. The feature level, users and roles are kept; simple tokens are
     * revoked.
     *
     * @param revisionBump the amount to add to the newest revision
     * @param marksCompacted whether to mark all earlier revisions as compacted
     */
    public static void begin(PageStore store, List<MemberRecord> members, long revisionBump, boolean marksCompacted) {
        BTree system = store.tree(TreeIds.SYSTEM);
        Cursor cursor = system.cursor();
        while (cursor.first()) {
            byte[] key = new byte[cursor.key().length()];
            cursor.key().buffer().getBytes(cursor.key().offset(), key);
            system.remove(new UnsafeBuffer(key), 0, key.length);
        }
        bump(store, revisionBump, marksCompacted);
        revokeTokens(store);
        MemberTable.in(store).begin(members);
        new MachineMetadata(store.userMetadata()).installed();
    }

    /** Revokes all simple tokens, as a lost write may have. A state machine that has the store open does not notice. */
    public static void revokeTokens(PageStore store) {
        MachineMetadata metadata = new MachineMetadata(store.userMetadata());
        StateDigest digest = new StateDigest();
        digest.load(metadata.digestLow(), metadata.digestHigh());
        new TokenTable(new AuthTable(store, digest), new MachineLimits()).removeAll();
        metadata.digest(digest.low(), digest.high());
    }

    /** Makes the cluster follow etcd from its start. A running cluster cannot begin to: its clients have seen it. */
    public static void followEtcd(PageStore store) {
        MachineMetadata metadata = new MachineMetadata(store.userMetadata());
        metadata.featureLevel(Math.max(metadata.featureLevel(), FeatureLevel.FOLLOW_ETCD));
        metadata.followsEtcd(true);
    }

    /** Adds to the newest revision. A state machine that has the store open does not notice. */
    public static void bump(PageStore store, long revisionBump, boolean marksCompacted) {
        MachineMetadata metadata = new MachineMetadata(store.userMetadata());
        metadata.revision(Math.addExact(metadata.revision(), revisionBump));
        metadata.timelineStart(0, 0);
        if (marksCompacted) {
            metadata.compactRevision(metadata.revision());
        }
    }
}
