/** Starts, signals and cleans up child processes. The system tests use the same cluster harness. */
package io.stele.perf.process;
