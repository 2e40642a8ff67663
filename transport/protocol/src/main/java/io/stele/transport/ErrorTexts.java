package io.stele.transport;

import java.util.HashMap;
import java.util.Map;

/**
 * The one place that turns the text of an error into a code. All other code decides by codes, so that Stele's messages
 * can be reworded. Two kinds of text have no code beside them:
 *
 * <ul>
 *   <li>etcd's errors. In etcd's API the exact text identifies an error, and Stele sends the same texts.
 *   <li>The messages of releases up to 0.7.0. The copies here are frozen, and apply only to a reply that has no code.
 * </ul>
 */
public final class ErrorTexts {
    private static final Map<String, ApiError> ETCD_ERRORS = etcdErrors();

    private ErrorTexts() {}

    /** The error of etcd that has exactly this text. Null for any other text, including Stele's own, and for null. */
    public static ApiError etcdError(String text) {
        return ETCD_ERRORS.get(text);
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
