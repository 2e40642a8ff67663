/** The interfaces through which a migration reads another store. The gateway implements them for etcd. */
package io.stele.transport.source;
