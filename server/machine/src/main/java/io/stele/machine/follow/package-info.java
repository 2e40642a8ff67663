/** What a cluster that follows etcd does with the changes that are copied from there. */
package io.stele.machine.follow;
