/** What all simulations share: time, random numbers, the trace, the coverage, and hooks for planted bugs. */
package io.stele.simulator;
