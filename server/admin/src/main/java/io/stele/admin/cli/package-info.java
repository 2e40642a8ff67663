/**
 * The {@code stele} program: {@code Main} runs a member or one of the {@code Subcommands}. The commands that set up a
 * host, a pod or a local cluster are here, because they parse a member's flags or start one. Those that only work on
 * data lie with their subject, in {@code backup}, {@code check} and {@code migrate}.
 */
package io.stele.admin.cli;
