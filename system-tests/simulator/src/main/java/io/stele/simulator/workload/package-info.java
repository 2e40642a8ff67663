/** Generators and encoders of client requests. */
package io.stele.simulator.workload;
