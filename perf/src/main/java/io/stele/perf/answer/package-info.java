/** Runs a workload on a cluster, and answers a user's questions from the results. */
package io.stele.perf.answer;
