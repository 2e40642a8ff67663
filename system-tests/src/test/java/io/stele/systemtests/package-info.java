/** Tests of whole servers and clusters. */
package io.stele.systemtests;
