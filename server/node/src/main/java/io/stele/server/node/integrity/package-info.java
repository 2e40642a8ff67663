/** Compares the members' states, and repairs a fenced member. */
package io.stele.server.node.integrity;
