/** Results as text tables, JSON and self-contained HTML pages. */
package io.stele.perf.report;
