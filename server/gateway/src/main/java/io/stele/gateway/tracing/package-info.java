/** Exports spans through the OpenTelemetry SDK, an optional dependency that only this package uses. */
package io.stele.gateway.tracing;
