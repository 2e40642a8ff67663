/** JMH microbenchmarks. */
package io.stele.perf.dev.jmh;
