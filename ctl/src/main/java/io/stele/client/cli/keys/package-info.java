/** The commands on keys, leases, locks and label indexes. */
package io.stele.client.cli.keys;
