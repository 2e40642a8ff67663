/**
 * The member as a systemd service: its unit, its sandbox, the unit of a trial, and the notification that it is ready.
 */
package io.stele.admin.systemd;
