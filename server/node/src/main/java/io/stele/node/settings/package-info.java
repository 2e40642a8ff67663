/** The settings of a running node. */
package io.stele.node.settings;
