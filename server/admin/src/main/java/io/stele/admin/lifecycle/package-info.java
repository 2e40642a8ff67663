/**
 * What hosts and pods share to decide whether a member may start, stop or recover: they survey the other members and
 * read their own data, and the functions in {@code rules} decide. See docs/design/lifecycle.md.
 *
 * <p>A recovery keeps the IDs of the members that follow it, so that their certificates stay valid for renewals. Such a
 * member closes and opens within its process, and needs no supervisor.
 */
package io.stele.admin.lifecycle;
