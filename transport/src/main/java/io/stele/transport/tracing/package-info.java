/** What the node and the gateway's OpenTelemetry exporter know of each other. */
package io.stele.transport.tracing;
