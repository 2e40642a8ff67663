/** Finds out which system calls this process may make. */
package io.stele.storage.platform;
