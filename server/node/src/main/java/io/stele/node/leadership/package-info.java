/** Election priority and leadership transfer. */
package io.stele.node.leadership;
