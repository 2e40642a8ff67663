/** The snapshot file format, with its writer and a verifying reader. */
package io.stele.protocol.snapshot;
