/** The request table: how each request type is validated, authorized and routed. */
package io.stele.machine.request;
