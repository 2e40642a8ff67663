package io.stele.perf.report;

import java.util.List;
import java.util.Map;

/** The parts that pages are made of: one file, no network, readable in light and in dark. */
final class Html {
    static final int COLORS = 8;

    private static final String STYLE = """
            :root { color-scheme: light dark; --ink: #1c2430; --dim: #5b6675; --page: #ffffff; --rule: #dde2e8;
              --row: #f5f7f9; --c0: #0b62c4; --c1: #c2410c; --c2: #15803d; --c3: #7e22ce;
              --c4: #db4f96; --c5: #9a8700; --c6: #0e9bb5; --c7: #808080; --bad: #c81e1e; --doubt: #a16207; }
            @media (prefers-color-scheme: dark) { :root { --ink: #e6eaf0; --dim: #9aa6b5; --page: #14181e;
              --rule: #313a46; --row: #1b2129; --c0: #6cb0ff; --c1: #ff9d5c; --c2: #5fd38a; --c3: #cf9bff;
              --bad: #ff8080; --doubt: #f2c14e; } }
            body { margin: 0 auto; padding: 24px 20px 48px; max-width: 1000px; background: var(--page);
              color: var(--ink); font: 15px/1.5 system-ui, sans-serif; }
            h1 { font-size: 24px; margin: 0 0 4px; } h2 { font-size: 18px; margin: 36px 0 8px; }
            p { margin: 4px 0 12px; } .dim { color: var(--dim); }
            .scroll { overflow-x: auto; }
            table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
            th, td { padding: 5px 10px; text-align: right; border-bottom: 1px solid var(--rule); white-space: nowrap; }
            th { color: var(--dim); font-weight: 600; } th:first-child, td:first-child { text-align: left; }
            table.words td { text-align: left; white-space: normal; } table.words td:first-child { color: var(--dim); }
            .PASS { --tone: var(--c2); } .FAIL { --tone: var(--bad); } .INVALID { --tone: var(--doubt); }
            .verdict { padding: 16px 20px 8px; border-left: 6px solid var(--tone); background: var(--row); }
            .verdict h1 { font-size: 22px; font-weight: 500; } .verdict b { color: var(--tone); margin-right: 6px; }
            .verdict ul { display: grid; grid-template-columns: auto auto 1fr; gap: 2px 20px; padding: 0; }
            .verdict li { display: contents; } .verdict p::first-letter { text-transform: uppercase; }
            .charts { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(420px, 100%), 1fr));
              gap: 0 24px; }
            .u-legend { width: auto; } .u-legend th, .u-legend td { border: 0; } .u-legend tr { --row: none; }
            body .u-inline.u-live th::after { content: none; }
            td b { color: var(--tone); } .verdict + .scroll, .charts + details { margin-top: 24px; }
            .charts th, .charts td { padding: 4px 6px; font-size: 13px; } .charts th { white-space: normal; }
            summary { cursor: pointer; padding: 8px 0; font-weight: 600; }
            tbody tr:nth-child(even) { background: var(--row); }
            """;

    private Html() {}

    static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    static String page(String title, String body) {
        return """
                <!doctype html>
                <html lang="en">
                <head>
                <meta charset="utf-8">
                <meta name="viewport" content="width=device-width, initial-scale=1">
                <title>%s</title>
                <style>
                %s</style>
                %s
                </head>
                <body>
                %s</body>
                </html>
                """.formatted(escape(title), STYLE, body.contains("<script>") ? Chart.library() : "", body);
    }

    static String heading(int level, String words) {
        return "<h" + level + ">" + escape(words) + "</h" + level + ">\n";
    }

    static String dim(String words) {
        return "<p class=\"dim\">" + escape(words) + "</p>\n";
    }

    /** The first row is the heading; {@code null} as heading gives a table of words. */
    static String table(List<String> heading, List<List<String>> rows) {
        return markup(heading, rows.stream().map(Html::escapeAll).toList());
    }

    private static List<String> escapeAll(List<String> cells) {
        return cells.stream().map(Html::escape).toList();
    }

    /** A table whose cells below the heading are HTML already. */
    static String markup(List<String> heading, List<List<String>> rows) {
        StringBuilder table = new StringBuilder("<div class=\"scroll\"><table")
                .append(heading == null ? " class=\"words\"" : "")
                .append(">\n");
        if (heading != null) {
            table.append("<thead>");
            row(table, "th", escapeAll(heading));
            table.append("</thead>");
        }
        table.append("<tbody>\n");
        rows.forEach(row -> row(table, "td", row));
        return table.append("</tbody></table></div>\n").toString();
    }

    private static void row(StringBuilder table, String tag, List<String> cells) {
        table.append("<tr>");
        cells.forEach(cell -> table.append("<" + tag + ">" + cell + "</" + tag + ">"));
        table.append("</tr>\n");
    }

    /** HTML that shows once the reader opens it. */
    static String folded(String title, String html) {
        return "<details><summary>" + escape(title) + "</summary>\n" + html + "</details>\n";
    }

    /** A heading, and a table of the names whose values are not empty. */
    static String facts(String title, Map<String, String> facts) {
        return heading(2, title)
                + table(
                        null,
                        facts.entrySet().stream()
                                .filter(fact -> !fact.getValue().isEmpty())
                                .map(fact -> List.of(fact.getKey(), fact.getValue()))
                                .toList());
    }
}
