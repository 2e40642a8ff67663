/** Compatibility with the releases: their Java API, their data, and rolling upgrades. */
package io.stele.systemtests.release;
