/** Parses a command line, and holds a run's flags and connections. */
package io.stele.ctl.command;
