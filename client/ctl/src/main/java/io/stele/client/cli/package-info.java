/** The former name of the main class of {@code stelectl}, which is in {@code io.stele.ctl}. */
package io.stele.client.cli;
