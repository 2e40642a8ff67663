/**
 * etcd's v2 API, stored as a tree of keys in the v3 key space.
 *
 * <p>v2 is a tree inside the v3 key space, so it needs no second state machine. A node's key is {@code \0v2\0n}
 * followed by its path, with a zero byte before each name, which makes a directory one range. The value starts with the
 * action, creation index and expiry time.
 *
 * <p>A change reads the path and commits in a conditional transaction, retrying on conflict. TTLs are leases. Each
 * deletion also writes a shared marker key, from which a watcher tells a deletion from an expiry. POST updates a guard
 * key of the directory, so generated names are ordered; a name may be lower than its index. Children of an expired
 * directory are hidden at once and deleted lazily.
 *
 * <p>A listing is read in pages at one revision and sent as the client reads it. If that revision is compacted
 * meanwhile, the connection is closed.
 */
package io.stele.gateway.v2;
