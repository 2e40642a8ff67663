/** The values of {@code --write-out}. */
package io.stele.ctl.format;
