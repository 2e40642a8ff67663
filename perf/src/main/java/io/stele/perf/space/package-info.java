/** Checks that a store releases disk space while it serves. */
package io.stele.perf.space;
