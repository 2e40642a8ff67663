/** The files of a continuous backup: their names, their format and the directory that holds them. */
package io.stele.backup;
