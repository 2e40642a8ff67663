/** etcd's v3 services, each built from one or more native requests to the node. */
package io.stele.gateway.service;
