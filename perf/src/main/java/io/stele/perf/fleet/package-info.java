/** Many light clients, each with its own connection, a lease, watches and a periodic write. */
package io.stele.perf.fleet;
