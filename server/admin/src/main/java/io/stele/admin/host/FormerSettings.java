package io.stele.admin.host;

import io.stele.admin.files.FileAccess;
import io.stele.admin.files.FileMode;
import io.stele.admin.files.Owner;
import io.stele.server.config.ConfigText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * The settings to which a host can go back. They are kept beside its configuration, where the service cannot write.
 *
 * <pre>
 *  .stele.yaml.started   the text with which the service has last started, since the operator may edit the file
 *  .stele.yaml.undo      the texts before and after a switch, until a command has verified it
 *  stele.yaml.rejected   for the operator: the text that was taken back
 * </pre>
 *
 * <p>If a command is killed, or the host loses power, between a switch and its verification, the next start of the
 * service goes back, unless the member has served with the new settings.
 */
public record FormerSettings(Path configFile) {
    public void onStart(ConfigText settings) throws IOException {
        Owner.CALLER.update(hidden("started"), settings.text(), Owner.PRIVATE);
    }

    /**
     * Ends a switch whose command was killed, or lost its power. The new settings stay if the member has served with
     * them, or if the operator has edited them since.
     */
    public void settle(Consumer<String> warnings) throws IOException {
        if (!Files.isReadable(hidden("undo"))) {
            return;
        }
        Fields undo = Fields.parse(FileAccess.use(hidden("undo"), Files::readString));
        HostDirectory directory = new HostDirectory(Path.of(undo.text("host-dir")));
        if (directory.isLocked()) {
            return;
        }
        ConfigText after = new ConfigText(configFile, undo.text("after"));
        if (!FileAccess.use(directory.path(), path -> MemberStatus.hasServed(new HostDirectory(path), after))) {
            putBack(new ConfigText(configFile, undo.text("before")), after, warnings);
        }
        endSwitch();
    }

    /** Those with which the host's member has started; null if they are not known. */
    public ConfigText started(HostDirectory directory) throws IOException {
        ConfigText started = Files.exists(hidden("started"))
                ? new ConfigText(configFile, FileAccess.use(hidden("started"), Files::readString))
                : null;
        return started != null && MemberStatus.isCurrent(directory, started) ? started : null;
    }

    public void beginSwitch(HostDirectory directory, ConfigText before, ConfigText after) throws IOException {
        Fields undo = new Fields()
                .with("host-dir", directory.path())
                .with("before", before.text())
                .with("after", after.text());
        Owner.CALLER.write(hidden("undo"), undo.encode(), Owner.PRIVATE);
    }

    public void endSwitch() throws IOException {
        Owner.delete(hidden("undo"));
    }

    /** Does nothing unless the file has the text {@code after}. */
    public void putBack(ConfigText before, ConfigText after, Consumer<String> warnings) throws IOException {
        if (!before.text().equals(after.text())
                && Files.exists(configFile)
                && HostSettings.read(configFile).text().equals(after.text())) {
            Path rejected = Path.of(configFile + ".rejected");
            Owner.CALLER.write(rejected, after.text(), Owner.PRIVATE);
            FileMode.rewrite(configFile, before.text());
            warnings.accept("went back to the previous settings; the new ones are in " + rejected);
        }
    }

    private Path hidden(String suffix) {
        return configFile.resolveSibling("." + configFile.getFileName() + "." + suffix);
    }
}
