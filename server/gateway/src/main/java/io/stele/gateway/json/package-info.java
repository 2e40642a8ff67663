/**
 * etcd's JSON form of the v3 API: the paths of its methods, and the conversion of its messages. The package
 * {@code http} serves it.
 */
package io.stele.gateway.json;
