/** The deterministic state machine that applies committed entries. Start at {@code StateMachine}. */
package io.stele.machine;
