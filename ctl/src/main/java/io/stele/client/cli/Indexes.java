package io.stele.client.cli;

import io.stele.transport.codec.LabelFormat;

/** Label indexes as commands see them; all texts are octet strings. */
interface Indexes {
    Reply.Indexes create(String name, String prefix, LabelFormat format, String labels);

    /** Returns when the index is built; the command timeout applies to each poll. */
    Reply.Indexes awaitReady(String name);

    Reply.Indexes list();

    Reply.Indexes drop(String name);
}
