/** Decodes replies and events into the forms that the reference model and the checks compare. */
package io.stele.simulator.message;
