/** The reference model: an independent implementation of etcd's semantics. */
package io.stele.simulator.model;
