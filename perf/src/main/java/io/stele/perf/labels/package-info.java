/** Label queries against listing and filtering on etcd, and the cost of an index. */
package io.stele.perf.labels;
