/**
 * The thread that writes a continuous backup. It does all I/O on the destination, and reaches the node only through
 * {@link io.stele.backup.agent.BackupSource}. See docs/design/lifecycle.md for the design.
 */
package io.stele.backup.agent;
