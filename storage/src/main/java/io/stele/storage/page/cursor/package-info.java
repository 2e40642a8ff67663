/** Positions in a tree: descents, cursors, and the read-ahead of long scans. */
package io.stele.storage.page.cursor;
