/** What an application that embeds a member implements. */
package io.stele.server.node.agent;
