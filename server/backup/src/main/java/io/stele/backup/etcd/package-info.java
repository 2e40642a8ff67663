/** Reads the snapshot files of etcd 3.4 to 3.7 and converts them to Stele's state. */
package io.stele.backup.etcd;
