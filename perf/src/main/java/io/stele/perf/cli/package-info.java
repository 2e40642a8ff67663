/** The commands of {@code stele-bench} and their options. */
package io.stele.perf.cli;
