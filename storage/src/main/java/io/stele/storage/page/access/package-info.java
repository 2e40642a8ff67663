/**
 * Access to single pages and values: finds their bytes, verifies their checksums, and tells whether they are cached.
 */
package io.stele.storage.page.access;
