/** Checks that fencing tokens refuse the late writes of a paused lock holder. */
package io.stele.perf.dev.fencing;
