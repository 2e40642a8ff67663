/**
 * The sample load that warms up the JVM before a member serves clients.
 *
 * <h2>Alternatives to the warm-up and to the compiler flags</h2>
 *
 * <ul>
 *   <li>The usual C2 thresholds: C2 takes more CPU time after a start, and the puts are no faster.
 *   <li>C1 alone ({@code -XX:TieredStopAtLevel=1}): Faster during warm-up, but slower from then on. C1 has no
 *       intrinsics for the bounds checks, copies and 128-bit products that the page store uses.
 *   <li>Less inlining or profiling in C1: No measurable gain.
 *   <li>No uncommon traps ({@code -XX:PerMethodTrapLimit=0}): C2 recompiles less, but warm requests are slower.
 *   <li>Java 25's AOT cache with method profiles: It starts slightly sooner than with a CDS archive, but holds profiles
 *       and no code, so the compilers still run. It also needs training under load for each build.
 * </ul>
 */
package io.stele.server.warmup;
