/** Comparisons that start Stele and etcd themselves. {@link ComparisonRunner} runs them all. */
package io.stele.perf.versus;
