package io.stele.server.node.log;

import io.stele.machine.MachineView;
import io.stele.machine.StateMachine;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.machine.request.RequestType;
import io.stele.storage.wal.EntryView;
import io.stele.storage.wal.Wal;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.TokenAction;
import io.stele.transport.codec.TokenRequestDecoder;

/**
 * The last log entry that may have restricted access before this process started.
 *
 * <p>The commit index is not durable, so a restarted member applies the entries after its checkpoint again only when a
 * leader confirms them. It applied only what its WAL held durably, so the WAL shows whether an auth change is among
 * them. Until it has applied that change, its state must not decide on a client's access.
 */
public final class AuthFloor {

    private long logIndex;
    private long term;

    AuthFloor(Wal wal, long appliedIndex) {
        EntryView entry = new EntryView();
        for (long next = appliedIndex + 1; next <= wal.lastIndex(); next++) {
            if (wal.read(next, entry) && mayRestrictAccess(entry)) {
                moveTo(next, entry.term());
            }
        }
    }

    private static boolean mayRestrictAccess(EntryView entry) {
        if (entry.type() != StateMachine.COMMAND && entry.type() != PrincipalEntry.TYPE) {
            return false;
        }
        RequestType type = RequestType.of(entry.buffer(), entry.offset());
        return type == RequestType.AUTH_CHANGE
                || (type == RequestType.TOKEN
                        && new TokenRequestDecoder()
                                        .wrapAndApplyHeader(entry.buffer(), entry.offset(), new MessageHeaderDecoder())
                                        .action()
                                == TokenAction.EXPIRE);
    }

    /** Also for entries that the member has lost: any of them may have been an auth change. */
    void moveTo(long newIndex, long newTerm) {
        logIndex = newIndex;
        term = newTerm;
    }

    /** An applied entry of a later term shows that the floor's entry was applied too, or overwritten. */
    public boolean isReachedBy(MachineView machine) {
        return logIndex == 0 || machine.appliedIndex() >= logIndex || machine.appliedTerm() > term;
    }

    /** The member has applied all that a read index showed to be committed. */
    public void clear() {
        moveTo(0, 0);
    }
}
