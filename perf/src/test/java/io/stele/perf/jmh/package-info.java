/** JMH microbenchmarks. */
package io.stele.perf.jmh;
