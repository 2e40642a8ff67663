/** Finds out why a cluster that has lost writes elects no leader, and continues it on an operator's command. */
package io.stele.node.continuation;
