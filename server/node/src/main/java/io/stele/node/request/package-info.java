/** The request pipeline: admission, authorization, routing, forwarding and completion. */
package io.stele.node.request;
