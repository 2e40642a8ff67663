/**
 * Requests that change the replicated state, from their admission until their reply.
 *
 * <p>A follower sends them to the leader with {@code ForwardedRequests}. There {@code Proposals} checks alarms, disk
 * space and quota, and appends them to the log; {@code MemberRequests} does so for changes of the membership. What
 * cannot go on yet waits among the {@code HeldRequests}. {@code Completions} replies when the entry is applied.
 */
package io.stele.node.write;
