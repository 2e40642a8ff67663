/** Sends the same random requests to Stele and etcd, and compares the responses. */
package io.stele.perf.dev.differential;
