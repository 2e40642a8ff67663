/**
 * What an operator runs. Start at {@code cli.Main}. This package has only how every command ends: its exit code and its
 * error line.
 */
package io.stele.admin;
