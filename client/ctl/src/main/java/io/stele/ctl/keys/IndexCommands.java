package io.stele.ctl.keys;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.IndexClient;
import io.stele.client.IndexDefinition;
import io.stele.client.IndexResult;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.ListFormat;
import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import io.stele.protocol.codec.LabelFormat;

/** The commands index create, list and drop. */
public final class IndexCommands {
    private IndexCommands() {}

    public static int create(Invocation invocation) {
        String name = name(invocation);
        String prefix = invocation.line().given("prefix");
        if (prefix == null) {
            throw Invocation.badArguments("index create needs --prefix; use --prefix '' for all keys");
        }
        LabelFormat labelFormat = labelFormat(invocation);
        ListFormat format = invocation.anyFormat();
        IndexClient indexes = invocation.client().index();
        IndexResult created = await(indexes.create(new IndexDefinition(
                Octets.text(name), Octets.toBytes(prefix), labelFormat, Octets.text(invocation.text("labels")))));
        if (invocation.flag("wait")) {
            created = await(indexes.awaitReady(Octets.text(name)));
        }
        boolean isReady = created.indexes().get(0).isReady();
        format.indexChanged(
                created,
                "Index " + name + " created" + (isReady ? "" : "; \"stelectl index list\" shows its progress"));
        return 0;
    }

    private static LabelFormat labelFormat(Invocation invocation) {
        boolean hasPointer = invocation.line().given("labels") != null;
        String format = invocation.text("format");
        if (format.equals("json") && !hasPointer) {
            throw Invocation.badArguments(
                    "--format json needs --labels, such as /metadata/labels; use --labels '' for the whole value");
        }
        if (format.equals("kubernetes") && hasPointer) {
            throw Invocation.badArguments("--labels is only for --format json");
        }
        return switch (format) {
            case "json" -> LabelFormat.JSON;
            case "kubernetes" -> LabelFormat.KUBERNETES;
            default ->
                throw Invocation.badArguments("--format must be json or kubernetes, not " + GoQuote.quote(format));
        };
    }

    public static int list(Invocation invocation) {
        invocation.requireArguments(0, "index list takes no arguments");
        ListFormat format = invocation.anyFormat();
        format.indexes(await(invocation.client().index().list()));
        return 0;
    }

    public static int drop(Invocation invocation) {
        String name = name(invocation);
        ListFormat format = invocation.anyFormat();
        format.indexChanged(await(invocation.client().index().drop(Octets.text(name))), "Index " + name + " dropped");
        return 0;
    }

    private static String name(Invocation invocation) {
        return invocation.argument(
                "index " + invocation.line().command().name() + " needs the index name as its only argument");
    }
}
