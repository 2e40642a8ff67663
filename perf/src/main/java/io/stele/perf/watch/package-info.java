/** Watch latency, and a check that every watcher gets every event once and in order. */
package io.stele.perf.watch;
