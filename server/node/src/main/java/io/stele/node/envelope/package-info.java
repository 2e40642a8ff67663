/** A request's state from arrival to reply, and the sending of replies. */
package io.stele.node.envelope;
