/** Everything in this module that calls Linux, with a fallback. */
package io.stele.ctl.platform;
