package io.stele.node.readmodel;

import io.stele.consensus.RaftStatus;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/**
 * What a member shows of itself at one moment.
 *
 * @param configuration a leader's place in {@link Scenario#configurations}
 */
record View(int id, Member.Status status, int term, int commit, boolean isCommitOfTerm, int configuration) {
    long timelineId() {
        return status == Member.Status.FOREIGN ? 2 : 1;
    }

    boolean leads() {
        return status == Member.Status.LEADER;
    }

    boolean hasLeader() {
        return leads() || status == Member.Status.FOLLOWER || hasOtherData();
    }

    boolean hasOtherData() {
        return status == Member.Status.FOREIGN || status == Member.Status.GIVEN_UP;
    }

    boolean hasCommittedInTerm() {
        return leads() && isCommitOfTerm;
    }

    /** Lets the product's default methods decide what this member answers to a probe. */
    RaftStatus raft(Scenario scenario) {
        InvocationHandler facts = (proxy, method, arguments) -> switch (method.getName()) {
            case "leaderId" -> hasLeader() ? 1L : 0L;
            case "hasCommittedInTerm" -> hasCommittedInTerm();
            case "term" -> (long) term;
            case "commitTerm" -> isCommitOfTerm ? term : term - 1L;
            case "membership" -> scenario.configurations.get(configuration);
            default -> InvocationHandler.invokeDefault(proxy, method, arguments);
        };
        return (RaftStatus)
                Proxy.newProxyInstance(View.class.getClassLoader(), new Class<?>[] {RaftStatus.class}, facts);
    }
}
