/** What the harness needs of the JDK beyond Java SE. */
package io.stele.harness.platform;
