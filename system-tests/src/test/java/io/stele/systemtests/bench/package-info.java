/** Short runs of the checking workloads of {@code stele-bench} against real servers. */
package io.stele.systemtests.bench;
