/** The simulated cluster that scripted tests and the seeded simulator both drive. Not part of a production jar. */
package io.stele.node.sim;
