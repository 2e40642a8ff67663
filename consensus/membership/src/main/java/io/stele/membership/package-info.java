/** Cluster configurations and the rules for changing them, including joint consensus. */
package io.stele.membership;
