/** Threads and futures that the client and its recipes share. Not part of the API. */
package io.stele.client.internal;
