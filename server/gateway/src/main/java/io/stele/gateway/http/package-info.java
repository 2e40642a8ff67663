/** The HTTP routes: etcd's JSON gateway, WebSockets, health checks, metrics and the status page. */
package io.stele.gateway.http;
