/**
 * The pure rules that keep timelines apart and recognize a rolled-back disk. The package {@code member} carries out
 * their decisions, {@code IdentityModelTest} searches them, and {@code docs/design/safety.md} has their arguments.
 */
package io.stele.node.recovery.rules;
