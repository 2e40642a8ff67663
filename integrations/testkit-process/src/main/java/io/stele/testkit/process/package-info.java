/** A Stele node or cluster as child processes, and a JUnit 5 extension for it. */
package io.stele.testkit.process;
