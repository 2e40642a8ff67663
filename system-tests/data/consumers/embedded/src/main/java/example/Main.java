package example;

import io.stele.server.Server;
import io.stele.server.config.ServerOptions;
import io.stele.server.node.agent.FailStop;
import picocli.CommandLine;

/** Starts and stops an embedded member with the given flags. */
public final class Main {
    private Main() {}

    public static void main(String[] args) throws Exception {
        ServerOptions options = new ServerOptions();
        new CommandLine(options).parseArgs(args);
        FailStop halt = (agent, cause) -> {
            cause.printStackTrace();
            Runtime.getRuntime().halt(FailStop.STORAGE_FAILURE);
        };
        try (Server server = Server.launch(options.toConfig(), halt)) {
            System.out.println(server.clientUrls().get(0).toString());
        }
    }
}
