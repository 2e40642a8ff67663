package io.stele.machine.index;

import io.stele.machine.AuthRequests;
import io.stele.machine.StateMachine;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.request.RequestType;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.IndexBuildRequestEncoder;
import io.stele.protocol.codec.IndexCreateRequestEncoder;
import io.stele.protocol.codec.IndexDropRequestEncoder;
import io.stele.protocol.codec.IndexItemDecoder;
import io.stele.protocol.codec.IndexListRequestEncoder;
import io.stele.protocol.codec.IndexPurgeRequestEncoder;
import io.stele.protocol.codec.IndexReplyDecoder;
import io.stele.protocol.codec.LabelFormat;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.SelectFlagsEncoder;
import io.stele.protocol.codec.SelectRequestEncoder;
import io.stele.protocol.codec.SelectWatchRequestEncoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes the requests of label indexes. Texts have one character for each byte. */
public final class IndexRequests {
    public static final int KEYS_ONLY = SelectFlagsEncoder.keysOnly((byte) 0, true);
    public static final int COUNT_ONLY = SelectFlagsEncoder.countOnly((byte) 0, true);
    public static final int SERIALIZABLE = SelectFlagsEncoder.serializable((byte) 0, true);
    public static final int SKIP_COUNT = SelectFlagsEncoder.skipCount((byte) 0, true);

    private IndexRequests() {}

    /** An index of the JSON labels at {@code /l}. */
    public static UnsafeBuffer create(String name, String prefix) {
        return create(name, prefix, LabelFormat.JSON.value(), "/l");
    }

    public static UnsafeBuffer create(String name, String prefix, int format, String pointer) {
        UnsafeBuffer request = AuthRequests.message(
                IndexCreateRequestEncoder.TEMPLATE_ID, IndexCreateRequestEncoder.BLOCK_LENGTH, name, prefix, pointer);
        return AuthRequests.with(request, IndexCreateRequestEncoder.formatEncodingOffset(), format);
    }

    public static UnsafeBuffer drop(String name) {
        return AuthRequests.message(IndexDropRequestEncoder.TEMPLATE_ID, IndexDropRequestEncoder.BLOCK_LENGTH, name);
    }

    public static UnsafeBuffer list() {
        return AuthRequests.message(IndexListRequestEncoder.TEMPLATE_ID, IndexListRequestEncoder.BLOCK_LENGTH);
    }

    public static UnsafeBuffer build(int entryLimit) {
        UnsafeBuffer request = AuthRequests.blank(RequestType.INDEX_BUILD);
        new IndexBuildRequestEncoder()
                .wrap(request, MessageHeaderEncoder.ENCODED_LENGTH)
                .entryLimit(entryLimit)
                .byteLimit(Integer.MAX_VALUE);
        return request;
    }

    public static UnsafeBuffer purge(int entryLimit) {
        UnsafeBuffer request = AuthRequests.blank(RequestType.INDEX_PURGE);
        new IndexPurgeRequestEncoder()
                .wrap(request, MessageHeaderEncoder.ENCODED_LENGTH)
                .entryLimit(entryLimit);
        return request;
    }

    public static UnsafeBuffer select(String key, String end, String selector) {
        return select(key, end, selector, 0, 0, 0);
    }

    public static UnsafeBuffer select(String key, String end, String selector, long revision, long limit, int flags) {
        UnsafeBuffer request = AuthRequests.message(
                SelectRequestEncoder.TEMPLATE_ID, SelectRequestEncoder.BLOCK_LENGTH, key, end, selector);
        new SelectRequestEncoder()
                .wrap(request, MessageHeaderEncoder.ENCODED_LENGTH)
                .correlationId(1)
                .revision(revision)
                .pairLimit(limit);
        return AuthRequests.with(request, SelectRequestEncoder.flagsEncodingOffset(), flags);
    }

    public static UnsafeBuffer watch(String key, String end, String selector) {
        return AuthRequests.message(
                SelectWatchRequestEncoder.TEMPLATE_ID, SelectWatchRequestEncoder.BLOCK_LENGTH, key, end, selector);
    }

    /** The selection of a {@link #watch} request in a state. */
    public static Selection selection(StateMachine machine, String key, String end, String selector) {
        DirectBuffer request = watch(key, end, selector);
        return Selection.of(machine.indexes().catalog(), new MessageSequence().first(request, 0, request.capacity()));
    }

    /** Applies a request as the next entry, and returns the text of its error or null. */
    public static String apply(StateMachine machine, DirectBuffer request) {
        ReplyEncoder reply = new ReplyEncoder();
        machine.apply(machine.appliedIndex() + 1, 1, StateMachine.COMMAND, request, 0, request.capacity(), reply);
        boolean isError =
                reply.length() > 0 && RequestFrame.templateId(reply.buffer(), 0) == ErrorReplyDecoder.TEMPLATE_ID;
        return isError
                ? new ErrorReplyDecoder()
                        .wrapAndApplyHeader(reply.buffer(), 0, new MessageHeaderDecoder())
                        .text()
                : null;
    }

    /** Each index of an IndexReply as name, state, indexed/all keys and unparsable keys. */
    public static List<String> describe(DirectBuffer reply) {
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        IndexReplyDecoder head = new IndexReplyDecoder().wrapAndApplyHeader(reply, 0, header);
        List<String> lines = new ArrayList<>();
        for (int at = head.limit(); lines.size() < head.indexCount(); ) {
            IndexItemDecoder item = new IndexItemDecoder().wrapAndApplyHeader(reply, at, header);
            lines.add(item.name() + " " + item.state() + " " + item.indexedCount() + "/" + item.keyCount() + " "
                    + item.unparsableCount());
            at = item.sbeSkip().limit();
        }
        return lines;
    }
}
