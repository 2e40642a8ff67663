/**
 * The work of {@code stele cluster}: it observes the volume and the other pods, and carries out what the functions in
 * {@code rules} decide. See docs/design/lifecycle.md.
 */
package io.stele.server.lifecycle;
