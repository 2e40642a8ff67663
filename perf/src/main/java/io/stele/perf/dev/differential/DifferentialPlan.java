package io.stele.perf.dev.differential;

/**
 * The requests of one run.
 *
 * @param requests how many
 * @param seed seed of the generators
 * @param userPercent share of user and role requests
 * @param auth whether authentication is enabled and each request comes from a random user
 */
public record DifferentialPlan(int requests, long seed, int userPercent, boolean auth) {}
