/** The commands on keys, leases, locks and label indexes. */
package io.stele.ctl.keys;
