/** The file interfaces through which all disk I/O passes, and their implementation on a real file system. */
package io.stele.storage.file;
