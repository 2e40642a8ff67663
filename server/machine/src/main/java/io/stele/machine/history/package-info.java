/** The old revisions: their compaction ({@code Compactor}), and reading, measuring and importing them. */
package io.stele.machine.history;
