package io.stele.client;

/** What an event of a selector watch does to the selection. See {@link WatchEvent#selectorChange}. */
public enum SelectorChange {
    /** A put created a matching key, or made an existing one match. */
    ENTERED,
    /** A put changed a key that matches before and after. */
    MODIFIED,
    /** A put made the key stop matching. The event has the new pair. */
    LEFT,
    /** A matching key was deleted. */
    DELETED
}
