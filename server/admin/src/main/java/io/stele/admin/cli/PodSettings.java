package io.stele.admin.cli;

import io.stele.admin.lifecycle.Roster;
import io.stele.admin.lifecycle.Surveyor;
import io.stele.admin.pod.Volume;
import io.stele.server.config.EtcdFlags;
import io.stele.server.config.ServerOptions;
import io.stele.settings.ConfigException;
import io.stele.settings.ServerConfig;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * What a {@code stele cluster} command needs from its pod's server flags. They are read as the server reads them, with
 * the environment and the configuration file, so a wrong flag fails before any decision is taken.
 *
 * @param self the pod's number in the roster
 * @param server the server's command, with its values
 */
record PodSettings(int self, Volume volume, Surveyor surveyor, ServerConfig config, CommandSpec server) {
    /** {@code stele cluster start} chooses these. */
    private static final List<String> RESERVED =
            List.of("--data-dir", "--initial-cluster", "--initial-cluster-state", "--discovery-srv");

    static PodSettings read(Roster roster, Volume volume, List<String> serverFlags) {
        List<String> flags = new ArrayList<>(List.of("--data-dir=" + volume.data()));
        flags.addAll(serverFlags);
        CommandLine command = Main.commandLine(flags);
        String[] today = EtcdFlags.today(command.getCommandSpec(), flags.toArray(String[]::new));
        for (String flag : List.of(today).subList(1, today.length)) {
            String name = flag.split("=", 2)[0];
            if (RESERVED.contains(name)) {
                throw new ConfigException("remove " + name + ": 'stele cluster start' chooses it");
            }
        }
        command.setDefaultValueProvider(ServerOptions.defaults(System.getenv(), today));
        command.parseArgs(today);
        CommandSpec server = command.getCommandSpec();
        ServerConfig config = ((ServerOptions) command.getMixins().get("options")).toConfig();
        if (config.cluster().forcesNew()) {
            throw new ConfigException("remove --force-new-cluster, and use 'stele recover' instead");
        }
        if (!config.cluster().isListening()) {
            throw new ConfigException("--listen-peer-urls must be set, so that the other pods reach this member");
        }
        int self = roster.numberOf("--name", config.name());
        return new PodSettings(self, volume, new Surveyor(roster, config.peerTls()), config, server);
    }
}
