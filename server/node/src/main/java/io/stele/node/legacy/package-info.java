/** Code that only the data of older releases needs. A cluster that this release has created never depends on it. */
package io.stele.node.legacy;
