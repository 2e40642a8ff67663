package io.stele.server.logging;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.encoder.EncoderBase;
import com.google.gson.stream.JsonWriter;
import io.stele.protocol.Secrets;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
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
        StringWriter line = new StringWriter(256);
        try (JsonWriter out = new JsonWriter(line)) {
            out.beginObject();
            out.name("level").value(event.getLevel().toString().toLowerCase(Locale.ROOT));
            out.name("ts").value(TIME.format(event.getInstant().atOffset(ZoneOffset.UTC)));
            out.name("caller").value(caller(event));
            out.name("msg").value(secrets.redact(event.getFormattedMessage()));
            IThrowableProxy error = event.getThrowableProxy();
            if (error != null) {
                out.name("error").value(secrets.redact(error.getClassName() + ": " + error.getMessage()));
            }
            out.endObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return line.append('\n').toString().getBytes(UTF_8);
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
