/** What the commands share: usage errors, and the syntax of times and lengths. */
package io.stele.perf.option;
