/** Checks the examples of every Markdown page. {@code scripts/manual} runs their commands, which needs root. */
package io.stele.systemtests.manual;
