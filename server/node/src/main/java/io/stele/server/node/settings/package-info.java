/** The settings of a running node. */
package io.stele.server.node.settings;
