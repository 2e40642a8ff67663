package io.stele.perf.labels;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Locale;

/** JSON objects of one length, shaped like pods, with five labels. Each value of {@code app} has ten objects. */
final class LabelledObjects {
    static final int PER_APP = 10;
    static final String LABELS_POINTER = "/metadata/labels";

    /** An app's objects are spread over a block of this many consecutive numbers. */
    static final int BLOCK = 1000;

    private static final int APPS_PER_BLOCK = BLOCK / PER_APP;
    private static final int NODE_COUNT = 500;
    private static final int DIGITS = 8;
    private static final String HEAD = "{\"kind\":\"Pod\",\"metadata\":{\"name\":\"pod-00000000\",\"labels\":{"
            + "\"app\":\"app-00000000\",\"env\":\"prod\",\"node\":\"node-00000000\",\"tier\":\"tier-00000000\","
            + "\"version\":\"v1\"}},\"spec\":{\"env\":[";
    private static final int NAME_END = HEAD.indexOf("pod-") + "pod-".length() + DIGITS;
    private static final int APP_START = HEAD.indexOf("app-");
    private static final int APP_END = APP_START + "app-".length() + DIGITS;
    private static final int NODE_END = HEAD.indexOf("node-") + "node-".length() + DIGITS;
    private static final int TIER_END = HEAD.indexOf("tier-") + "tier-".length() + DIGITS;

    private final byte[] template;

    LabelledObjects(int length) {
        String tail = "\"\"]}}";
        StringBuilder text = new StringBuilder(HEAD);
        for (int i = 0; ; i++) {
            String variable = "{\"name\":\"SETTING_" + i + "\",\"value\":\"a value of ordinary length\"},";
            if (text.length() + variable.length() + tail.length() > length) {
                break;
            }
            text.append(variable);
        }
        text.append(" ".repeat(length - text.length() - tail.length())).append(tail);
        template = text.toString().getBytes(US_ASCII);
    }

    /** Keys are in another order than the numbers, as generated names are. */
    static String key(String prefix, int object) {
        return prefix + Integer.toHexString(object * 0x9E3779B1);
    }

    byte[] value(int object) {
        byte[] value = template.clone();
        write(value, NAME_END, object);
        write(value, APP_END, object / BLOCK * APPS_PER_BLOCK + object % APPS_PER_BLOCK);
        write(value, NODE_END, object % NODE_COUNT);
        write(value, TIER_END, object % 3);
        return value;
    }

    /** Its second requirement holds for every object. */
    static String selector(int app) {
        return "app=" + appName(app) + ",env=prod";
    }

    static String appName(int app) {
        return String.format(Locale.ROOT, "app-%08d", app);
    }

    /** Where the name of the app is in every value, for a filter that costs nothing. */
    static int appOffset() {
        return APP_START;
    }

    private static void write(byte[] value, int end, int number) {
        for (int at = end - 1, rest = number; rest > 0; at--, rest /= 10) {
            value[at] = (byte) ('0' + rest % 10);
        }
    }
}
