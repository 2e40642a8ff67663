/**
 * Translates the client's request frames into calls of etcd's gRPC API, and the responses into reply frames. Retries,
 * failover, logins and the resumption of watches stay in the client. Applications use no type of this package.
 *
 * <p>The client relies only on what etcd, its gRPC proxy and HTTP/2 proxies all promise. The files below are in etcd's
 * source. etcd or a proxy may:
 *
 * <ul>
 *   <li>Run concurrent calls in any order, on any member. The client holds a request back until earlier ones on its
 *       keys have ended.
 *   <li>Answer the creations of watches in any order, and ignore their IDs ({@code grpcproxy/watch.go}). The client
 *       creates one watch at a time, which takes a round trip each.
 *   <li>Coalesce watches of the same range, and lose their events ({@code grpcproxy/watch_broadcasts.go}). The client
 *       gives each watch a range of its own, as {@code WatchRange} describes.
 *   <li>Name a watch's start revision as the cluster's ({@code grpcproxy/watch_broadcast.go}). The client ignores a
 *       watch header that has no cluster ID.
 *   <li>Answer a lease query with a lagging member's revision. The client detects a restore only by a linearizable
 *       request.
 *   <li>Ignore progress requests ({@code grpcproxy/watch.go}). The client reports only the progress that it can prove.
 *   <li>Keep watches open while etcd is down or has no leader ({@code grpcproxy/watch.go}). The client asks for the
 *       member's status every 1.5 s. Where that needs a login, it cannot see a missing leader.
 *   <li>Keep a watch stream open while its member hangs, and other members answer. The client takes only the stream's
 *       own responses as signs of life. After three silent seconds it creates and cancels a watch on the stream, and
 *       after seven it connects again. A member that stays behind the others at one revision counts as silent.
 *   <li>Pass a call to a member that hangs. The client sends up to two more copies of a handshake that has had no
 *       response for a second. Once several members have answered, it does the same for reads, keep-alives and new
 *       watch streams, but never for a write.
 *   <li>End a stream when the client has sent its last message ({@code grpcproxy/lease.go}). The client keeps the
 *       stream open until the response.
 *   <li>Replace an error's code with {@code UNKNOWN} ({@code grpcproxy/kv.go}). The client finds the code by the
 *       error's text.
 *   <li>Send a result of any length as one message. The client starts the timeout again after every 32 KiB.
 *   <li>End a healthy connection with {@code GOAWAY}. The client continues on a new one, with the requests in their
 *       order.
 *   <li>Keep the connection while etcd is rolled back. The client checks for a restore when a response has a lower
 *       revision than one before its request.
 *   <li>Answer with HTTP status 502, 503 or 504. The client connects again, to another endpoint if it has one, before
 *       it sends a further request.
 * </ul>
 *
 * <p>An application sees these differences from Stele, besides those in the manual:
 *
 * <ul>
 *   <li>Each new connection tries Stele's protocol first, so etcd sees two short connections for each one that stays.
 *       Connections use the JDK's TLS and selector, and one thread for each client. A tracer's span is passed on as
 *       {@code traceparent} metadata.
 *   <li>All reads go to the connected member, and {@code Header.timings()} is empty. etcd's own limits and error texts
 *       apply.
 *   <li>A request waits for earlier ones on the same key or lease, unless both only read, and its timeout does not run
 *       while those succeed. That order survives a broken connection, but not a failover or an error that the client
 *       retries.
 *   <li>When a connection breaks, the recipes repeat their writes until the request timeout. An {@code update}, a
 *       {@code Counter} or an {@code Stm} on a key that exists, and an {@code Stm} that acknowledges an item have an
 *       unknown outcome if the key has changed by then. {@code WorkQueue.put} succeeds if the item is in the queue, and
 *       otherwise has an unknown outcome, because a worker may have had it.
 *   <li>{@code kv().stream} reads pages of about 8 MiB at one revision, and fails if that is compacted meanwhile. A
 *       range with a sort order or revision bounds arrives in one piece.
 *   <li>Releases before 3.4.31 and 3.5.13 can answer a progress request ahead of their events, so the client does not
 *       ask them. {@code PrefixCache.awaitRevision} works on all releases, by reading the prefix if necessary.
 *   <li>{@code addUser} adds the user with a random password, and then sets the given one. If it fails in between, call
 *       {@code changePassword}. The client sends only a password's hash, which etcd accepts from 3.5 on.
 *   <li>etcd 3.4 has no auth status and no downgrades, and its member list is not linearizable.
 *   <li>In a status, the key count, the compact revision and the feature levels are 0, as is a snapshot's revision.
 *       Only {@code auth().status()} reports the state of authentication. A snapshot is etcd's file, which {@code
 *       etcdutl} and {@code stele snapshot} read.
 *   <li>A proxy shows that its member has stopped only when a request arrives. A plain write then has an unknown
 *       outcome, because nginx also answers 502 when etcd stops after it has applied the write.
 *   <li>etcd's gRPC proxy lists itself as the only member. It has all watches on one member, and stays there if that
 *       member hangs; any member that hangs also blocks some creations of watches. Caches then report that they are
 *       stale, and waiting recipes read their keys every few seconds.
 *   <li>Where the client has to shorten a watch's range to make it unique, the watch misses keys that continue the
 *       prefix with 256 bytes of {@code 0xff}.
 * </ul>
 */
package io.stele.client.etcd;
