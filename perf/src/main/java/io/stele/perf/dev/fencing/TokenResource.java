package io.stele.perf.dev.fencing;

/** An external resource, such as a disk or another service, that remembers the highest fencing token. */
final class TokenResource {
    private final boolean isFenced;
    private long highestToken;
    private String content;

    TokenResource(boolean isFenced) {
        this.isFenced = isFenced;
    }

    /** Returns false if the write is refused. */
    boolean write(long token, String newContent) {
        if (isFenced && token < highestToken) {
            return false;
        }
        highestToken = Math.max(highestToken, token);
        content = newContent;
        return true;
    }

    String content() {
        return content;
    }
}
