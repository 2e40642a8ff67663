package io.stele.consensus;

/** Passes each message that the rules for terms admit to the role that it is meant for. Other roles ignore it. */
final class Inbox {
    private final RaftState raft;
    private final TermRules termRules;

    Inbox(RaftState raft) {
        this.raft = raft;
        termRules = new TermRules(raft, raft.timer());
    }

    void step(Message message) {
        if (!termRules.admit(message)) {
            return;
        }
        switch (message.type()) {
            case PRE_VOTE, VOTE -> {
                if (message.type() == MessageType.VOTE && message.byTransfer()) {
                    raft.onTransferElection();
                }
                termRules.replyToVote(message);
            }
            case PRE_VOTE_REPLY, VOTE_REPLY -> raft.candidate().onReply(message);
            case APPEND, HEARTBEAT -> stepAsFollower(message);
            case APPEND_REPLY, HEARTBEAT_REPLY, READ, TRANSFER -> {
                if (raft.role() == Role.LEADER) {
                    raft.leader().step(message);
                }
            }
            case READ_REPLY -> {
                if (raft.role() == Role.FOLLOWER) {
                    raft.follower().onReadReply(message);
                }
            }
            case SNAPSHOT -> {} // rejected by Message.check; snapshots arrive through installSnapshot
            case CAMPAIGN_NOW -> {
                if (raft.role() == Role.FOLLOWER && raft.maySucceed()) {
                    raft.succeed(message.from());
                }
            }
        }
    }

    private void stepAsFollower(Message message) {
        raft.follow(message.from());
        if (message.type() == MessageType.APPEND) {
            raft.follower().onAppend(message);
        } else {
            raft.follower().onHeartbeat(message);
        }
    }
}
