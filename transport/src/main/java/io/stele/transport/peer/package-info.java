/**
 * The link between members: checksummed frames on Aeron UDP, with key exchange and encryption.
 *
 * <ul>
 *   <li>An unanswered stream is replaced after 10, 20, 40 and then every 60 s. Aeron ignores a stream whose buffers it
 *       once failed to allocate, and a socket keeps its host's old address.
 *   <li>Buffers on disk are preallocated (13 MB per direction), because writing to an unbacked page kills the process.
 *       In {@code /dev/shm} a background thread allocates them, at most eight per peer, so that forged packets cost
 *       little. Their directory has mode 0700.
 *   <li>A long frame goes in pieces of 512 KiB. Over 2 MiB it lies off the heap, is encoded only when the stream can
 *       take it, and is shared by the streams to all followers.
 * </ul>
 *
 * <ul>
 *   <li>Frames identify themselves: cluster, sender, receiver, boot ID, version and checksum. Bad frames are dropped
 *       and counted. Malformed datagrams, those of unknown streams, and with TLS unauthentic ones never reach Aeron.
 *   <li>A damaged stream is reset ({@code IncomingStreams}): after a frame that no member can have sent, or a gap that
 *       stays for 3 s. Aeron keeps the first bytes that it gets for a position, so it would never recover. Unfinished
 *       messages take at most 16 MiB in all.
 * </ul>
 *
 * <p>With TLS, each datagram has a tag and a nonce of its own, 32 bytes in all. It is checked, with a window against
 * replay, before Aeron sees the datagram. The same pass encrypts a stream's datagram ({@code
 * EncryptedDatagramDescriptor}). A reply holds no data, and has only the tag ({@code AuthenticatedDatagramDescriptor}).
 */
package io.stele.transport.peer;
