/** jetcd, etcd's Java client, against processes of the packaged server. */
package io.stele.systemtests.jetcd;
