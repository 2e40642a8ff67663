/** The {@code stele-sim} command. */
package io.stele.simulator.cli;
