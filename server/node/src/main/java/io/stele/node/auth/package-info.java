/**
 * Authentication on the node: password checks, tokens and the audit log. {@code AccessControl} is the step of the
 * request pipeline that uses them.
 *
 * <h2>Passwords and tokens</h2>
 *
 * <p>bcrypt runs on two worker threads, in round-robin order over the client hosts. Its results are cached in memory
 * for at most a minute.
 *
 * <p>A simple token is a 256-bit secret and a log index. Only the secret's SHA-256 is replicated. Each member measures
 * age on its own monotonic clock, so clocks need not agree; a restart starts the TTL again. A snapshot restore and
 * {@code auth disable} delete all simple tokens.
 */
package io.stele.node.auth;
