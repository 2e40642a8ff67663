/** Kills, pauses, restarts and damage of server processes. */
package io.stele.systemtests.crash;
