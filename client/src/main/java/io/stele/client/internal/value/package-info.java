/**
 * The hidden half of the API's value types: the fields of the options, and the way to the members that are not public.
 */
@NullMarked
package io.stele.client.internal.value;

import org.jspecify.annotations.NullMarked;
