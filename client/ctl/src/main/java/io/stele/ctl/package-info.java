/**
 * The {@code stelectl} command: etcdctl's grammar and output formats, on the Java client.
 *
 * <p>stelectl parses its arguments and writes its JSON without a library. It must match etcdctl's grammar and error
 * texts, which come from Go's cobra and pflag, and the field order and escapes of Go's JSON encoder. Loading picocli
 * also takes longer than a whole command. Only {@code stelectl shell} loads JLine, and only {@code stelectl top} Gson.
 *
 * <p>Start-up is kept short by a class data sharing archive, by turning off Netty's JFR events and pooled allocator, by
 * avoiding invokedynamic (string concatenation, record {@code equals}), and by using the JDK's selector.
 *
 * <p>Keys and values are never decoded: a {@code String} holds one byte per char ({@code Octets}). Arguments are read
 * from {@code /proc/self/cmdline}, because the JVM loses non-ASCII bytes in the C locale.
 *
 * <p>Commands call the Java client and print its results. {@code keys} and {@code admin} have the commands; {@code
 * command} the parser and the connections; {@code format} the values of {@code --write-out}; {@code text} the console,
 * bytes and Go's syntax.
 */
package io.stele.ctl;
