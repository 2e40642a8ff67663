/**
 * Typed views of requests. A generated decoder reads its variable-length fields once and in order, and copies them. A
 * view locates them all, so that they can be read in place and in any order. Views are reused and allocate nothing.
 */
package io.stele.protocol.view;
