/** The {@code stele} command, its subcommands and its logging. */
package io.stele.admin.cli;
