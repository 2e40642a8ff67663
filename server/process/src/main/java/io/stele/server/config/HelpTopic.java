package io.stele.server.config;

/** The headings of {@code stele --help} and of {@code docs/flags.md}, in their order. Not for applications. */
public enum HelpTopic {
    MEMBER("Member"),
    CLIENT_LISTENERS("Client listeners"),
    CLUSTER("Cluster"),
    DISCOVERY("Discovery"),
    ELECTIONS("Elections and peer network"),
    CLIENT_TLS("Client TLS"),
    PEER_TLS("Peer TLS"),
    TLS("TLS for clients and peers"),
    AUTHENTICATION("Authentication"),
    STORAGE("Storage and compaction"),
    LIMITS("Limits and tuning"),
    LOGS("Logs and metrics"),
    TRACING("Tracing"),
    BACKUP("Continuous backup"),
    UPGRADE("Upgrade and recovery"),
    OTHER("Other");

    private final String title;

    HelpTopic(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }
}
