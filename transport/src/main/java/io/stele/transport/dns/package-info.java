/** The lookup of servers in DNS SRV records. */
package io.stele.transport.dns;
