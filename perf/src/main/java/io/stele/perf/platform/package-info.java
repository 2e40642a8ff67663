/** What only Linux offers: memory and disk counters, and control of the page cache. */
package io.stele.perf.platform;
