package io.stele.node.peer;

import io.stele.consensus.Message;

/** An append that the core has requested and that is not sent yet. Its entries stay in the log until then. */
public final class PendingAppend {
    long term;
    long logIndex;
    long logTerm;
    long commit;
    long lossToken;
    int entryCount;
    boolean wantsReply;

    /** Copies the fields of the core's message. */
    public PendingAppend set(Message message) {
        term = message.term();
        logIndex = message.logIndex();
        logTerm = message.logTerm();
        commit = message.commit();
        lossToken = message.lossToken();
        entryCount = message.entryCount();
        wantsReply = message.wantsReply();
        return this;
    }

    /** Whether the message asks for the same entries and the same reply as this one. */
    public boolean isRepeatedBy(Message message) {
        return term == message.term()
                && logIndex == message.logIndex()
                && entryCount == message.entryCount()
                && wantsReply == message.wantsReply();
    }

    /** Whether it has only a commit index, which any later append carries too. */
    public boolean isCommitNotice() {
        return entryCount == 0 && !wantsReply;
    }

    public long term() {
        return term;
    }
}
