/**
 * The front end for etcd's APIs. It translates requests for the node and keeps no replicated state.
 *
 * <ul>
 *   <li>One method table serves gRPC and JSON. Range, put and watch responses are encoded directly, without message
 *       objects ({@code RangeWriter}).
 *   <li>JSON is printed from the protobuf bytes as fast as the client reads ({@code JsonPrinter}, {@code PacedOutput}).
 *       A watch response is one HTTP chunk, because some clients parse each chunk on its own.
 *   <li>Malformed input gets an error response and no stack trace, so a client cannot fill the log ({@code AbuseTest}).
 *   <li>{@code hasleader} metadata costs one status request per call. Open streams share one check, and end after three
 *       election timeouts, and at least 3 s, without a leader ({@code RequireLeaderMonitor}). The node itself ends such
 *       watches.
 *   <li>A WebSocket is one call, with text messages of up to 64 KiB. {@code --cors} applies to WebSockets too, since
 *       browsers do not enforce it there.
 * </ul>
 *
 * <h2>Memory budgets, and what happens beyond them</h2>
 *
 * <p>A share is that of the member's {@code MemoryBudget}, and all threads have it in common. The timeouts for
 * readers are those of {@code ReaderTimeouts}.
 *
 * <ul>
 *   <li>Unread responses ({@code UnreadBudget}): One share for read-ahead, an eighth per connection. Beyond it each
 *       response gets what its client has credit for ({@code PacedReply}), from half of the reserve, and then waits. A
 *       connection that reads nothing while others wait is closed. Two shares further, the largest holder is closed.
 *   <li>Watch revisions being assembled ({@code RevisionBudget}, {@code WatchFlow}): Half a share; events that
 *       several streams hold count once. Only the oldest continues. The others soon stop waiting for a
 *       slow reader. With a full account, slow readers other than the oldest are disconnected, so that one finishes.
 *   <li>Shared watch events and their encodings ({@code SharedPool}): One share. Long events wait. A stream that holds
 *       some and takes no response meanwhile is disconnected.
 *   <li>Partly received requests ({@code PartialBudget}, {@code PartialRequests}): One share and half of the reserve.
 *       Beyond the share, connections are read in turns; requests that arrive whole are not delayed. Then the largest
 *       holder's requests are refused. A connection that sends under 16 KB in 30 s is closed.
 *   <li>Open calls and watch streams, the requests of paused streams, the decoded size of requests that a call keeps,
 *       and HTTP headers with their tokens: The link's {@code ClientBudget}. The largest holder's new call is refused.
 *   <li>Requests waiting for the node, with their tokens: One share and half of the reserve. Refused, first the writes
 *       of a client that the node holds back ({@code HeldWriters}).
 *   <li>Unanswered requests on a stream: 1,000. The stream is not read.
 * </ul>
 *
 * <p>With authentication enabled, a request is buffered and decoded only up to 16 KiB until the node has accepted its
 * credentials ({@code CallerGate}, and {@code CallerCheck} for the native protocol). The connection is not read during
 * that check, and the result lasts 10 s. Unknown protobuf fields are dropped, and a message's elements are counted
 * before it is decoded ({@code DecodedSize}).
 *
 * <p>A full member ends a watch stream with {@code UNAVAILABLE}. Go's client and jetcd give up a watch that is
 * cancelled, and a stream that fails with {@code RESOURCE_EXHAUSTED}. The price is that a Go client creates the
 * stream's other watches again.
 */
package io.stele.gateway;
