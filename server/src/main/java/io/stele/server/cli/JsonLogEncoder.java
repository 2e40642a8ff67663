package io.stele.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.EncoderBase;
import io.stele.transport.JsonString;
import io.stele.transport.Secrets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** A log line as etcd writes it: {@code {"level":"info","ts":"…","caller":"cli/Main.java:99","msg":"…"}}. */
final class JsonLogEncoder extends EncoderBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT);

    private final Secrets secrets = Secrets.ofProcess();

    @Override
    public byte[] headerBytes() {
        return null;
    }

    @Override
    public byte[] footerBytes() {
        return null;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        StringBuilder line = new StringBuilder(256);
        line.append("{\"level\":");
        line.append(JsonString.quoted(event.getLevel().toString().toLowerCase(Locale.ROOT)));
        line.append(",\"ts\":");
        line.append(JsonString.quoted(TIME.format(event.getInstant().atOffset(ZoneOffset.UTC))));
        line.append(",\"caller\":");
        line.append(JsonString.quoted(caller(event)));
        line.append(",\"msg\":");
        line.append(JsonString.quoted(secrets.redact(event.getFormattedMessage())));
        if (event.getThrowableProxy() != null) {
            line.append(",\"error\":");
            line.append(JsonString.quoted(secrets.redact(event.getThrowableProxy()
                            .getClassName() + ": " + event.getThrowableProxy().getMessage())));
        }
        return line.append("}\n").toString().getBytes(UTF_8);
    }

    private static String caller(ILoggingEvent event) {
        StackTraceElement[] frames = event.getCallerData();
        if (frames.length == 0) {
            return "unknown";
        }
        String type = frames[0].getClassName();
        String packageName = type.substring(0, Math.max(0, type.lastIndexOf('.')));
        return packageName.substring(packageName.lastIndexOf('.') + 1)
                + '/'
                + frames[0].getFileName()
                + ':'
                + frames[0].getLineNumber();
    }
}
