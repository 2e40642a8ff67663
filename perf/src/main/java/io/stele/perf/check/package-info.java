/** The frame of the commands that check a guarantee. Each is a workload with a checker, in a package of its own. */
package io.stele.perf.check;
