/** Makes a frozen state durable: its changed blocks, its free map, and then its root. */
package io.stele.storage.page.checkpoint;
