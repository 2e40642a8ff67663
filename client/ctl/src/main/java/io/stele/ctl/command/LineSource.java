package io.stele.ctl.command;

/** The source of command and transaction lines: standard input or an interactive terminal. */
@FunctionalInterface
public interface LineSource {
    /** The next line as an octet string, or null at the end of the input. Only a terminal shows the prompt. */
    String next(String prompt);
}
