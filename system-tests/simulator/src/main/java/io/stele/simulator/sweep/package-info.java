/** Short scripts that run with every fault at every disk call. */
package io.stele.simulator.sweep;
