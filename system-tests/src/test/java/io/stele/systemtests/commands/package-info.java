/** Runs {@code stele} and {@code stelectl} as an operator does, with mistakes, and checks the results. */
package io.stele.systemtests.commands;
