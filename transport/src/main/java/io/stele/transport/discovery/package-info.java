/** The key-value store in which the members of a new cluster find each other. The gateway implements it. */
package io.stele.transport.discovery;
