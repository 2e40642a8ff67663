/**
 * A host that {@code stele init} or {@code stele join} has set up, as its files describe it: its settings, the
 * cluster's CA ({@code ClusterCa}) and its join tokens. Also its connections to members, and the order of every
 * {@code HostChange}. Start at {@code Host}. The packages {@code systemd}, {@code setup}, {@code ca} and {@code join}
 * are built on it, in that order.
 *
 * <p>A member updates its listed address only after a linearizable read. Without a quorum, an update would count as the
 * operator's word that the member is no copy.
 */
package io.stele.admin.host;
