/** The commands on members, users, alarms, snapshots and usage. */
package io.stele.ctl.admin;
