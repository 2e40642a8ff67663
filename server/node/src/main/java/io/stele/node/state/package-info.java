/**
 * The applied state: its owner {@code StateStore}, the {@code StateView} through which all others read, its background
 * work, and the agents that write its pages, take its checkpoints and watch the free space.
 */
package io.stele.node.state;
