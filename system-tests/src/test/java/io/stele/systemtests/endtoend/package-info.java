/** The Java client and its recipes against real servers. */
package io.stele.systemtests.endtoend;
