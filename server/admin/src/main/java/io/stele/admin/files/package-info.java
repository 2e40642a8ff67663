/** Files of other accounts, on which root works without following their links. Start at {@code FileAccess}. */
package io.stele.admin.files;
