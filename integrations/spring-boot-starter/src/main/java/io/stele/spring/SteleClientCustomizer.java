package io.stele.spring;

import io.stele.client.ClientContext;

/** A bean that changes the client's settings after the {@code stele.*} properties have been applied. */
@FunctionalInterface
public interface SteleClientCustomizer {
    /** Changes the settings after the properties have been applied, and before the client connects. */
    void customize(ClientContext context);
}
