/**
 * Runs the real Java client and its recipes against a real node, from a seed, on one thread and in virtual time. See
 * {@link io.stele.simulator.recipes.RecipeSimulation}.
 */
package io.stele.simulator.recipes;
