/** Comparisons that start Stele and etcd themselves. {@link Suite} runs them all. */
package io.stele.perf.versus;
