package io.stele.ctl.command;

import java.util.ArrayList;
import java.util.List;

/** One node of the command tree: its name, help text, flags and action. A node with children has no action. */
public final class Command {
    /** A command's implementation, which returns the exit code. */
    @FunctionalInterface
    public interface Action {
        int run(Invocation invocation);
    }

    private final String name;
    private final String usage;
    private final String summary;
    private final List<Flag> flags = new ArrayList<>();
    private final List<Command> children = new ArrayList<>();
    private String description = "";
    private Command parent;
    private Action action;

    /** The usage line starts with the command's name. */
    public Command(String usage, String summary) {
        int space = usage.indexOf(' ');
        this.name = space < 0 ? usage : usage.substring(0, space);
        this.usage = usage;
        this.summary = summary;
    }

    public Command describe(String text) {
        description = text;
        return this;
    }

    public Command flags(Flag... more) {
        flags.addAll(List.of(more));
        return this;
    }

    public Command children(Command... more) {
        for (Command child : more) {
            child.parent = this;
            children.add(child);
        }
        return this;
    }

    public Command does(Action whatItDoes) {
        action = whatItDoes;
        return this;
    }

    public String name() {
        return name;
    }

    String usage() {
        return usage;
    }

    public String summary() {
        return summary;
    }

    String description() {
        return description;
    }

    public List<Flag> flags() {
        return flags;
    }

    public List<Command> children() {
        return children;
    }

    Action action() {
        return action;
    }

    boolean isRoot() {
        return parent == null;
    }

    public Command parent() {
        return parent;
    }

    /** The full command name, such as "stelectl lease grant". */
    public String path() {
        return isRoot() ? name : parent.path() + " " + name;
    }

    /** The child with this name or, as in etcdctl, with this unambiguous prefix; null if there is none. */
    public Command child(String word) {
        Command found = null;
        for (Command child : children) {
            if (child.name.equals(word)) {
                return child;
            }
            if (!word.isEmpty() && child.name.startsWith(word)) {
                found = found == null ? child : this;
            }
        }
        return found == this ? null : found;
    }

    /** The flag with this name, of this command or an ancestor; null if there is none. */
    Flag flag(String flagName) {
        for (Command command = this; command != null; command = command.parent) {
            for (Flag flag : command.flags) {
                if (flag.name().equals(flagName)) {
                    return flag;
                }
            }
        }
        return null;
    }

    Flag flag(char shorthand) {
        for (Command command = this; command != null; command = command.parent) {
            for (Flag flag : command.flags) {
                if (flag.shorthand() == shorthand) {
                    return flag;
                }
            }
        }
        return null;
    }

    Command root() {
        return parent == null ? this : parent.root();
    }
}
