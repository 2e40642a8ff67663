package io.stele.protocol;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The one place that turns the text of an error into a code. All other code decides by codes, so that Stele's messages
 * can be reworded. Only etcd's errors have no code beside them: in etcd's API the exact text identifies an error, and
 * Stele sends the same texts.
 */
public final class ErrorTexts {
    private static final Map<String, ApiError> ETCD_ERRORS = etcdErrors();

    /** Passing conditions to which etcd assigns no code. */
    private static final Set<String> ETCD_INTERRUPTIONS =
            Set.of("context canceled", "context deadline exceeded", "not a primary lessor", "raft: stopped");

    private static final Pattern ETCD_STATUS_PREFIX = Pattern.compile("^rpc error: code = \\w+ desc = ");

    private ErrorTexts() {}

    /** The error of etcd that has exactly this text. Null for any other text, including Stele's own, and for null. */
    public static ApiError etcdError(String text) {
        return ETCD_ERRORS.get(text);
    }

    /** The error that etcd means by one of its less common texts, or null. */
    public static ApiError etcdSynonym(String text) {
        if (text.startsWith("grpc: received message larger than max")
                || text.startsWith("trying to send message larger than max")) { // the limit of etcd's proxy
            return ApiError.REQUEST_TOO_LARGE;
        }
        return text.equals("auth: revision in header is old") ? ApiError.AUTH_OLD_REVISION : null; // early 3.4 and 3.5
    }

    /** Whether etcd has refused a write before it entered the log. */
    public static boolean isEtcdProposalDropped(String text) {
        return text.equals("raft proposal dropped");
    }

    /** Whether etcd has given up a request that may succeed on another attempt. */
    public static boolean isEtcdInterruption(String text) {
        return ETCD_INTERRUPTIONS.contains(text);
    }

    /** The error's own text in the reason for which etcd has cancelled a watch. */
    public static String etcdCancelText(String reason) {
        return ETCD_STATUS_PREFIX.matcher(reason).replaceFirst("");
    }

    private static Map<String, ApiError> etcdErrors() {
        Map<String, ApiError> errors = new HashMap<>();
        for (ApiError error : ApiError.values()) {
            if (error.isFromEtcd()) {
                errors.put(error.text(), error);
            }
        }
        return errors;
    }
}
