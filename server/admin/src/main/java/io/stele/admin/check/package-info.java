/** {@code stele check}: the offline check of a data directory. */
package io.stele.admin.check;
