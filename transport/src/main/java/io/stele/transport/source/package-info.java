/** The interface through which an import reads another store. The gateway implements it for etcd. */
package io.stele.transport.source;
