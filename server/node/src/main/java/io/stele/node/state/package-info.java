/** The applied state: its owner, its views, its integrity and its background work. */
package io.stele.node.state;
