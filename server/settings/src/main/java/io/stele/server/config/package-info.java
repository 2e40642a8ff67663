/** A member's configuration, parsed from flags, environment variables and files as in etcd. */
package io.stele.server.config;
