/**
 * The decisions of {@code stele cluster}, as functions of what a pod observes. They use no clock, thread, socket or
 * file, so a model check runs them unchanged. A pod is one place for a member: a Kubernetes pod, or a host.
 */
package io.stele.admin.lifecycle.rules;
