/** Opens and pairs the data and WAL directories. */
package io.stele.server.directory;
