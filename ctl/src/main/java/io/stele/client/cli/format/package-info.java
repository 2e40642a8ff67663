/** The values of {@code --write-out}. */
package io.stele.client.cli.format;
