/** Fills a page store from a snapshot in Stele's format, and verifies it. */
package io.stele.backup.snapshot;
