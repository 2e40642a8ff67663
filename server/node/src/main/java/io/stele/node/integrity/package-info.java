/** Compares the members' states, and repairs a fenced member. */
package io.stele.node.integrity;
