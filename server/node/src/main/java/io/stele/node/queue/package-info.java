/**
 * What a member keeps of a request while it waits: its envelope, its place in a fair order, and the account that pays.
 *
 * <ul>
 *   <li>An {@code Envelope} is one request from its arrival until its reply. The {@code Responder} opens it, and sends
 *       or queues the reply.
 *   <li>{@code RequestQueue} keeps the order of arrival. In a {@code FairQueue} the accounts take turns, and late
 *       requests are shed.
 *   <li>{@code UsageMeter} charges each request to an {@code Account}, and enforces the rate limits.
 * </ul>
 *
 * <p>Every step of a request's way is built on this package, so it knows none of them.
 */
package io.stele.node.queue;
