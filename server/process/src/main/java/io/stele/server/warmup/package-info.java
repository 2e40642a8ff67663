/**
 * The sample load, which runs the request paths against scratch members. It serves the warm-up of a cluster member and
 * the training run for the class data archive; docs/design/lifecycle.md has the reasons.
 *
 * <p>To see which methods are still compiled under load, start a member with {@code -XX:+UnlockDiagnosticVMOptions
 * -XX:+LogCompilation} in {@code STELE_JAVA_OPTS}. The log has a {@code task} for each compilation, and an {@code
 * uncommon_trap} with a {@code thread} for each deoptimization.
 *
 * <p>A member whose flags name no other member listens on its client ports even before it has recovered its data. Early
 * clients wait there, where a refusal would make them back off.
 */
package io.stele.server.warmup;
