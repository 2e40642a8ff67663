/** Spring Boot auto-configuration: the client bean, configuration imports, locks, health and metrics. */
package io.stele.spring;
