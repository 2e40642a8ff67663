/** Continuous backup and restore, with members in child processes. */
package io.stele.systemtests.backup;
