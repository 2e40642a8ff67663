/** Keeps a run from harming a store that it did not start. Every command that is given endpoints goes through it. */
package io.stele.perf.guard;
