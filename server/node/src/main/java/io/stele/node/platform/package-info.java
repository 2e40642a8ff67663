/** Everything in this module that calls Linux or the JDK's internals, each call with a fallback. */
package io.stele.node.platform;
