/** Certificates, keys and their verification by etcd's rules, reloaded when their files change. */
package io.stele.transport.tls;
