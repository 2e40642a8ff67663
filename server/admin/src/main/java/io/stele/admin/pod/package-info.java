/**
 * The work of {@code stele cluster} in Kubernetes: the start and stop of a pod, its volume, and the Jobs that bootstrap
 * and resize. Each carries out what {@code lifecycle.rules} decides.
 *
 * <p>After a recovery, a restore or a move, one member starts alone, and adds the pods that it has not kept as learners
 * on its own authority. That makes each a single command, also when a restore has brought back passwords that the chart
 * does not know. Until it has added all pods, its status says so, and both those pods and a resize wait. Otherwise a
 * pod could become a voter just after a shrink was allowed to delete it.
 *
 * <p>A move is a recovery from the newest of the waiting pods' logs that also stores the new address. Rewriting each
 * volume instead would save the copying, but the copies would remain members of the original cluster.
 */
package io.stele.admin.pod;
