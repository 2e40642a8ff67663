/**
 * The page store: copy-on-write B-trees in one mapped file, made durable by checkpoints. This package changes and
 * checks the trees, and allocates and reclaims their space. It is built on its subpackages, which never refer back to
 * it. See docs/decisions/page-store.md for the design.
 */
package io.stele.storage.page;
