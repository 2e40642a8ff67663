/**
 * Gives a host its settings. {@code Convergence} derives its files from them, {@code Preflight} and
 * {@code ServiceTrial} check them first, and {@code SettingsChange} switches a serving member to them.
 */
package io.stele.admin.setup;
