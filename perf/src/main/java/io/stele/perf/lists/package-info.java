/** Concurrent large lists, and their effect on puts and memory. */
package io.stele.perf.lists;
