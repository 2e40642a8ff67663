/** The offline check of a data directory. */
package io.stele.server.check;
