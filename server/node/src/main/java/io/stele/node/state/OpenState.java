package io.stele.node.state;

import io.stele.index.KeyIndex;
import io.stele.machine.StateMachine;
import io.stele.storage.page.PageStore;
import org.agrona.CloseHelper;

/** A page store with the key index and the state machine on top of it. */
public record OpenState(PageStore store, KeyIndex index, StateMachine machine) implements AutoCloseable {
    @Override
    public void close() {
        CloseHelper.closeAll(index, store);
    }
}
