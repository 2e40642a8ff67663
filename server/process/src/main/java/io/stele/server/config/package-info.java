/** The flags, variables and files that give a member's settings, and the discovery of its initial cluster. */
package io.stele.server.config;
