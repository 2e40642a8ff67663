package io.stele.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Removes secrets from text on its way to a log, an error message or the status page. Messages quote what they were
 * given, and libraries do too, so this is applied where the text leaves the process and not where it is made. It knows
 * a secret in two ways: by its value, from a variable or flag that is meant for one, and by its shape, wherever it was
 * put.
 *
 * <p>A plain password in an unrelated flag has neither, and cannot be recognized.
 */
public final class Secrets {
    private static final String REDACTED = "[redacted]";

    /** A shorter secret would also match ordinary words, and a reader could infer it from the words that are masked. */
    private static final int LENGTH_MIN = 8;

    /** The name of a variable or flag that takes a secret, in capitals and with underscores. */
    private static final Pattern SECRET_NAME = Pattern.compile(
            ".*(SECRET|SECRET_(ACCESS_)?KEY|PASSWORD|PASSWD|(SESSION|SECURITY|JWT|AUTHORIZATION)_TOKEN)");

    private static final Pattern SHAPES = Pattern.compile(String.join(
            "|",
            "(?s:-----BEGIN [A-Z0-9 ]{0,30}PRIVATE KEY-----.*?(-----END [A-Z0-9 ]{0,30}-----|\\z))", // PEM
            "(?s:\\{\\s*\"?(?i:primaryKeyId).*)", // a backup's key file
            "\\beyJ[\\w-]{8,}+\\.[\\w-]*+(\\.[\\w-]*+)?", // a JWT
            "stele1_[\\w-]{40,}+", // a join token
            "(?<=(?i:Signature|Security-Token)=)[^\\s&'\",]++", // a signed URL
            // Base64 of a key file, as in a Kubernetes secret, or a session token. A path has a dot or a dash within
            // that length.
            "(?<![A-Za-z0-9+/])(?=[a-z0-9+/]*+[A-Z])(?=[A-Z0-9+/]*+[a-z])[A-Za-z0-9+/]{100,}+={0,2}"));

    /**
     * What precedes the last @ of a URL. A password may have any character, and a path loses one of the two slashes.
     */
    private static final Pattern USER_INFO = Pattern.compile("\\b([A-Za-z][A-Za-z0-9+]{0,15}+://|(?i:https?|s3):/)"
            + "(?:[^\\s/:,\\[]{0,500}+:(?!\\d{1,5}(?:[,/\\s'\"]|: ))(?:\\S{0,500}|[^\\n@'\"]{0,100})"
            + "|[^\\s/@,]{1,500}+)@");

    /** {@code name:password@host:port}, without a scheme. */
    private static final Pattern BARE_USER_INFO = Pattern.compile(
            "(?<![^\\s'\"=,])[\\w.-]{1,100}+:" + "(?![/\\d]\\d{0,4}[,/]|/)\\S{1,500}@(?=[\\w.\\[\\]:-]{1,260}:\\d)");

    private final List<String> values = new ArrayList<>();

    private Secrets() {}

    /** With the secrets in this process's environment. */
    public static Secrets ofProcess() {
        return of(System.getenv(), List.of());
    }

    public static Secrets of(Map<String, String> environment, List<String> arguments) {
        Secrets secrets = new Secrets();
        environment.forEach(secrets::note);
        for (int i = 0; i < arguments.size(); i++) {
            String[] flag = arguments.get(i).split("=", 2);
            if (flag[0].startsWith("-") && (flag.length == 2 || i + 1 < arguments.size())) {
                secrets.note(flag[0], flag.length == 2 ? flag[1] : arguments.get(i + 1));
            }
        }
        return secrets;
    }

    /** These and one more, which may be null. */
    public Secrets and(String value) {
        Secrets more = new Secrets();
        more.values.addAll(values);
        more.add(value == null ? "" : value);
        return more;
    }

    public String redact(String text) {
        String result = text;
        for (String value : values) {
            result = result.replace(value, REDACTED);
        }
        result = SHAPES.matcher(result).replaceAll(REDACTED);
        if (result.indexOf('@') < 0) {
            return result;
        }
        result = USER_INFO.matcher(result).replaceAll("$1" + REDACTED + "@");
        return BARE_USER_INFO.matcher(result).replaceAll(REDACTED + "@");
    }

    private void note(String name, String value) {
        String normal = name.toUpperCase(Locale.ROOT).replace('-', '_');
        if (SECRET_NAME.matcher(normal).matches()) {
            add(value);
        } else if (normal.endsWith("_USER") && value.contains(":")) {
            add(value.substring(value.indexOf(':') + 1));
        }
    }

    /** Also each line or word of it, because a message may escape, cut or split the value there. Longest first. */
    private void add(String value) {
        List<String> forms = new ArrayList<>(List.of(value.split("[\\s,\\p{Cntrl}]+", -1)));
        forms.add(value);
        for (String form : forms) {
            if (form.length() >= LENGTH_MIN) {
                int position = 0;
                while (position < values.size() && values.get(position).length() > form.length()) {
                    position++;
                }
                values.add(position, form);
            }
        }
    }
}
