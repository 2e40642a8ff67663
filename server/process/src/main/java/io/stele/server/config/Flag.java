package io.stele.server.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares what picocli's {@code Option} does not say about a server flag. A test fails for a flag without it. Not for
 * applications.
 *
 * <p>A new flag needs its field with both annotations, a place in the settings that carry it to the code that uses it,
 * and a run of {@code FlagReferenceTest} with {@code -Dstele.manual.rewrite=true}, which updates {@code docs/flags.md}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Flag {
    HelpTopic topic();

    /** A joining host inherits the cluster's flags, and members warn if they differ in one. */
    FlagClass scope();

    /** False if no inherited value can keep a member from starting or from joining, so that a join need not try it. */
    boolean needsTrial() default true;
}
