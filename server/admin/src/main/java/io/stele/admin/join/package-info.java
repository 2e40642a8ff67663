/**
 * Both ends of {@code stele join}: the new host's {@code JoinClient}, and the join port at which a member admits it.
 */
package io.stele.admin.join;
