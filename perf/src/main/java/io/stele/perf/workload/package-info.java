/** What to measure: workloads, their files and their thresholds. */
package io.stele.perf.workload;
