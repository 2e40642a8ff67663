/**
 * The commands' side of a migration without a stop: copies etcd's changes into a cluster that follows it, compares the
 * two, and takes over. All progress is in the two clusters, so any command can be killed and run again.
 */
package io.stele.admin.migrate;
