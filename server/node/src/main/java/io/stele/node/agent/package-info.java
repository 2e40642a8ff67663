/** The background agents for fsync, checkpoints and preallocation, with their budget and idle strategies. */
package io.stele.node.agent;
