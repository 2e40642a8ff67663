package io.stele.node.recovery.rules;

/**
 * What decides whether a member can copy another's state beside its own.
 *
 * @param copyBytes the free space that a copy of this member's state needs
 * @param freeBytes on this member's disk
 */
public record DiskSpace(long copyBytes, long freeBytes) {}
