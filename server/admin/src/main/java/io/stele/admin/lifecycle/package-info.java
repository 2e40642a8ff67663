/**
 * What hosts and pods share to decide whether a member may start, stop or recover: they survey the other members and
 * read their own data, and the functions in {@code rules} decide. See docs/design/lifecycle.md.
 */
package io.stele.admin.lifecycle;
