/** Protocol detection, the gateway's threads, and the memory budgets of client connections. */
package io.stele.gateway.port;
