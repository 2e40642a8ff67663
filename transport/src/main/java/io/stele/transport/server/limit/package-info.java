/**
 * What clients may take from a member: connections, memory and turns, and the rules that refuse them under overload.
 */
package io.stele.transport.server.limit;
