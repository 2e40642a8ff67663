/** A Stele node or cluster inside the test JVM, and a JUnit 5 extension for it. */
package io.stele.testkit;
