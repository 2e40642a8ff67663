package io.stele.client.internal;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The method sets fields that the constructor cannot, and runs before they are used. NullAway knows the annotation by
 * its name, and checks that the method sets them on every path.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.METHOD)
public @interface Initializer {}
