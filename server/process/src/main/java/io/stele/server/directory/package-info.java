/** Opens and pairs the data and WAL directories, and sets their data aside. */
package io.stele.server.directory;
