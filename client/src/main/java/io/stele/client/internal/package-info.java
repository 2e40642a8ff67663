/**
 * Threads, clocks and futures that the client and its recipes share, and the interfaces of another transport. Neither
 * this package nor those below it are part of the API.
 *
 * <p>Each of the others uses only earlier ones: {@code value}, {@code codec}, {@code settings}, {@code dial}, {@code
 * request}, {@code connection}, {@code watch}, {@code kv} and {@code lease}.
 *
 * <p>They and {@code io.stele.client} need each other, because the API has its entry points and its value types in one
 * package: {@code KvClient} starts a request, whose reply becomes a {@code GetResult}. Moving either would break every
 * program. So the internal packages use only the value types, and those use no internal package but {@code value}.
 */
@NullMarked
package io.stele.client.internal;

import org.jspecify.annotations.NullMarked;
