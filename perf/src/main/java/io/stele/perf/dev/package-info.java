/** Checks and microbenchmarks for Stele's developers. */
package io.stele.perf.dev;
