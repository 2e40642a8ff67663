/** The front end for etcd's APIs. It translates requests for the node and keeps no replicated state. */
package io.stele.gateway;
