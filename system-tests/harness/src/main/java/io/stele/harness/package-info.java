/** What the tests of all modules share, partly with the benchmarks. Not for applications. */
package io.stele.harness;
