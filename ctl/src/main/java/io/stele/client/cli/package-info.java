/** The {@code stelectl} command: etcdctl's grammar and output formats, on the Java client. */
package io.stele.client.cli;
