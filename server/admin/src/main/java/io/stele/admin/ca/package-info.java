/**
 * Replaces and repairs the cluster's CA, and creates that of {@code stele local}. The CA's files and the certificates
 * that it issues belong to {@code host.ClusterCa}.
 */
package io.stele.admin.ca;
