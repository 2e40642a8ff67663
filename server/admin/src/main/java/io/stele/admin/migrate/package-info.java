/**
 * {@code stele import-etcd} and {@code stele migrate}. A {@code Mirror} copies etcd's changes into a cluster that
 * follows it, a {@code Comparison} compares the two, and a {@code TakeOver} moves the clients. All progress is in the
 * two clusters, so any command can be killed and run again.
 */
package io.stele.admin.migrate;
