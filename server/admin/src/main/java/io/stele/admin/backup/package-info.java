/**
 * The commands {@code stele backup} and {@code stele snapshot}. The formats and the restore itself are in the module
 * {@code backup}.
 */
package io.stele.admin.backup;
