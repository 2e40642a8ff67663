/** The byte layout of the page file, its roots, and views of stored bytes. */
package io.stele.storage.page.layout;
