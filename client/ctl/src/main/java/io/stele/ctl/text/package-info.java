/** The console, octet strings, and Go's syntax for numbers and quotes. */
package io.stele.ctl.text;
