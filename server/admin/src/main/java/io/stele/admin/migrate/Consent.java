package io.stele.admin.migrate;

/**
 * The findings of the checks that the operator has accepted.
 *
 * @param backlog that catching up slows etcd's writes
 * @param lowerLimits that Stele would refuse a request which etcd has taken
 * @param uncheckedAuth that the alarm lets any client change etcd's users and roles
 */
public record Consent(boolean backlog, boolean lowerLimits, boolean uncheckedAuth) {
    public static final Consent NONE = new Consent(false, false, false);
}
