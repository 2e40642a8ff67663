/** The mapped page file, and the queues through which other threads read and write it. Knows nothing of trees. */
package io.stele.storage.page.io;
