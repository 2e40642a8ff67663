/** Extracts labels from values, and parses and evaluates label selectors. */
package io.stele.machine.label;
