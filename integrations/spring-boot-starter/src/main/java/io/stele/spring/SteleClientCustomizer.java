package io.stele.spring;

import io.stele.client.ClientContext;

/** A bean that changes the client's settings after the {@code stele.*} properties have been applied. */
@FunctionalInterface
public interface SteleClientCustomizer {
    void customize(ClientContext context);
}
