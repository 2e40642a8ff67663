/** Fault injection into server processes under a checked load: kills, pauses, partitions and bit rot. */
package io.stele.perf.crash;
