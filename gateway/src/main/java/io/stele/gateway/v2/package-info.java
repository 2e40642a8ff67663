/** etcd's v2 API, stored as a tree of keys in the v3 key space. */
package io.stele.gateway.v2;
