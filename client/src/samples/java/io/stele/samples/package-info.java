/** Complete example programs for the Java client. */
package io.stele.samples;
