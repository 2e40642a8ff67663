/** A member's validated settings. The {@code server} module fills them from flags, variables and files. */
package io.stele.settings;
