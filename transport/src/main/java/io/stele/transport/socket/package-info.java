/** What both ends of a native connection share: the frame layout and the network threads. */
package io.stele.transport.socket;
