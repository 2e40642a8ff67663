/**
 * Translates the client's request frames into calls of etcd's gRPC API, and the responses into reply frames. Retries,
 * failover, logins and the resumption of watches stay in the client. Applications use no type of this package.
 */
package io.stele.client.etcd;
