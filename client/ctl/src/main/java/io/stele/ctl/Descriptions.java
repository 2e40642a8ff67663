package io.stele.ctl;

/** The long help texts. */
final class Descriptions {
    private Descriptions() {}

    static final String PUT = """
            Puts the given key into the store.

            When <value> begins with '-', <value> is interpreted as a flag.
            Insert '--' for workaround:

            $ put <key> -- <value>
            $ put -- <key> <value>

            If <value> isn't given as a command line argument and '--ignore-value' is not specified,
            this command tries to read the value from standard input.

            For example,
            $ cat file | put <key>
            will store the content of the file to <key>.""";

    static final String TXN = """
            Txn reads multiple requests from standard input and applies them as a single atomic transaction.

            A transaction consists of three components, each followed by an empty line:
            1) a list of conditions,
            2) a list of requests to apply if all the conditions are true,
            3) a list of requests to apply if any condition is false.

            Example interactive stdin usage:

            ---
            stelectl txn -i
            # compares:
            mod("key1") > "0"

            # success requests (get, put, del):
            put key1 "overwrote-key1"

            # failure requests (get, put, del):
            put key1 "created-key1"
            put key2 "some extra key"
            ---

            A condition is ver, create, mod, val or lease of a key, then =, !=, < or > between spaces, then a value.""";

    static final String ENDPOINT_STATUS = """
            When --write-out is set to simple, this command prints out comma-separated status lists for each
            endpoint. The items in the lists are endpoint, ID, version, storage version, db size, in use,
            percentage not in use, quota, is leader, is learner, raft term, raft index, raft applied index,
            errors, downgrade target version, downgrade enabled.
            The version is the Stele release that the member runs. --feature-level appends the highest feature level
            that the member offers and the level that the cluster uses.""";

    static final String MEMBER_REPLACE = """
            Removes the member and adds a learner in one step, and prints the command that starts the new member. If the
            old one was a voter, the leader promotes the new one once it has caught up.

            The member may be the leader, or down. Nothing changes unless a majority of the other voters is running.
            If the command was interrupted, run it again: it replaces the member, or prints the start command again.""";

    static final String COMPLETION = """
            Prints the script with which a shell completes stelectl's commands, flags and flag values.

            bash, in ~/.bashrc:                source <(stelectl completion bash)
            zsh, in ~/.zshrc after compinit:   source <(stelectl completion zsh)
            fish, in config.fish:              stelectl completion fish | source

            If zsh says "command not found: compdef", put "autoload -U compinit && compinit" before its line.
            A saved copy of the script stays right after an upgrade:

            $ stelectl completion bash >/etc/bash_completion.d/stelectl

            Completion never contacts a server, so it does not offer keys. "stelectl shell" does.""";

    static final String INDEX = """
            A label index lets get and watch select the keys under a prefix by the labels in their values.
            Selectors have Kubernetes' syntax. One index must cover the whole range that is read.

            $ stelectl index create pods --prefix /registry/pods/ --format kubernetes
            $ stelectl index create services --prefix svc/ --format json --labels /metadata/labels
            $ stelectl get svc/ --prefix --selector 'app=web,tier in (a,b),!canary'
            $ stelectl watch svc/ --prefix --selector app=web

            A watch prints ENTER when a put makes a key match, PUT while it matches, LEAVE when a put makes it
            stop matching, and DELETE. To read in pages, use --limit, then repeat with the first page's --rev and
            a range that starts after its last key.""";

    static final String INDEX_LIST = """
            Lists the indexes and their progress. The simple format prints one line per index: name, prefix, format,
            labels pointer, state (building or ready), keys, indexed keys and keys whose value cannot be parsed.""";

    static final String SHELL = """
            Runs stelectl commands, one per line, over one connection.

            At a terminal, the shell has history and tab completion. From a pipe, it prints errors, continues with
            the next line and exits with 1 if any command failed. An invalid txn line ends the shell, because the
            transaction's requests would otherwise run as separate commands.

            Put words that contain spaces in "double quotes" (escapes: \\n \\t \\x00 \\u00e9 \\" \\\\) or in
            'single quotes' (no escapes). Empty lines and lines that start with # are ignored. txn reads its three
            sections from the following lines. Leave with exit, quit or end of input.""";

    static final String DOWNGRADE = """
            Stele cannot lower a cluster's feature level, so it does not support etcd's downgrade procedure.

            You can return to an older release as long as the cluster's level is one that the release supports.
            Check the level with "stelectl endpoint status --feature-level", and hold it during an upgrade with
            "stele --feature-level-max". After the level has risen, restore a snapshot from before the upgrade.""";
}
