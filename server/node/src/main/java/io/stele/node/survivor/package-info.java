/** What a recovery needs to know of the members that are left, and the rule by which it compares their logs. */
package io.stele.node.survivor;
