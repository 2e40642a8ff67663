/**
 * Hosts that {@code stele init} and {@code stele join} set up. {@code Convergence} derives their files from their
 * settings, and a command changes them as a {@code HostChange}. The rest is the cluster's CA, join tokens, the join
 * port and the checks before a join. Whether a member may start or begin a new cluster is decided in {@code
 * lifecycle.rules}.
 *
 * <p>A member updates its listed address only after a linearizable read. Without a quorum, an update would count as the
 * operator's word that the member is no copy.
 */
package io.stele.admin.host;
