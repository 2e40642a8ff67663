/** Applies the log entries of older feature levels as their releases did. A new cluster never depends on it. */
package io.stele.machine.legacy;
