/** The page store: copy-on-write B-trees in one mapped file, made durable by checkpoints. */
package io.stele.storage.page;
