/** Compression and encryption of backup files, and the keys. Tink does all the cryptography. */
package io.stele.backup.pack;
