package dev.reknit.cli;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The overview of the commands by task, and the examples in the help of each. */
final class Help {
    /** The groups, each command with its summary and examples. A test parses every example. */
    static final List<Group> GROUPS = List.of(
            group(
                    "Read a store",
                    entry("list", "Lists the objects", "data/store"),
                    entry(
                            "show",
                            "Shows the state of an object",
                            "data/store Cart alice",
                            "data/store Cart alice --at 2026-11-21T21:00"),
                    entry("log", "Shows the calls in the journal", "data/store Cart alice --last 20"),
                    entry(
                            "diff",
                            "Compares two states of an object",
                            "data/store Cart alice --from-at 2026-11-21T09:00"),
                    entry("export", "Writes states as lines of JSON", "data/store Cart")),
            group(
                    "Maintain a store",
                    entry(
                            "verify",
                            "Checks every byte of a store or a backup repository",
                            "data/store",
                            "/mnt/backups"),
                    entry(
                            "check",
                            "Checks that a build can recover a store",
                            "data/store --class-path target/app.jar",
                            "/mnt/backups --class-path target/classes --accept unread:com.acme.Cart.coupon"),
                    entry("repair", "Makes a damaged store usable again", "data/store --from /mnt/backups"),
                    entry("copy", "Makes a verified copy", "data/store store-copy"),
                    entry("compact", "Frees disk space in a running application's stores", "4711"),
                    entry(
                            "rekey",
                            "Encrypts a store or backups with the current key",
                            "data/store --key-file /etc/reknit/keys"),
                    entry("in-doubt", "Lists and resolves in-doubt transactions", "data/store"),
                    entry(
                            "holders",
                            "Lists the holders of stores, locks and leaderships",
                            "jdbc:postgresql://localhost/shop")),
            group(
                    "Back up and restore",
                    entry(
                            "backup",
                            "Backs up a store, a folder or a file",
                            "data --to /mnt/backups",
                            "data --to /mnt/backups --name before-upgrade"),
                    entry("backups", "Lists the backups in a repository", "/mnt/backups"),
                    entry("files", "Lists the files in a backup", "/mnt/backups --backup 12"),
                    entry(
                            "restore",
                            "Restores a backup, a file or one object",
                            "/mnt/backups --to data-restored",
                            "/mnt/backups --to data-restored --at 2026-11-21T21:00",
                            "/mnt/backups Cart alice --to data/store --replace"),
                    entry("forget", "Deletes backups, and frees their disk space", "/mnt/backups 12 before-upgrade"),
                    entry("init", "Accepts a new repository in place of a lost one", "/mnt/backups")),
            group(
                    "Recover from a disaster",
                    entry("standby", "Keeps a copy of a shipped store up to date", "/mnt/site --to data/store"),
                    entry("takeover", "Makes this site the primary", "/mnt/site --to data/store"),
                    entry("generations", "Lists the states that a site retains", "/mnt/site"),
                    entry("stranded", "Lists the calls that a site lacks", "data/store /mnt/site"),
                    entry("quorum", "Creates, shows or changes a quorum", "status /mnt/a,/mnt/b,/mnt/c"),
                    entry(
                            "recover",
                            "Converts a cluster member's folder into a store",
                            "data/store --to data/recovered")),
            group(
                    "Operate a running application",
                    entry("status", "Shows its stores and policies", "4711"),
                    entry("console", "Serves a web page about it, or about a store", "4711"),
                    entry("top", "Shows the methods that fail and retry most", "4711"),
                    entry("events", "Shows its latest events", "4711 --follow"),
                    entry("reliability", "Reports MTBF, MTTR and availability", "4711"),
                    entry("breaker", "Forces or resets a circuit breaker", "4711 payments open"),
                    entry("checkpoint", "Checkpoints its durable objects", "4711 Inventory north"),
                    entry(
                            "runs",
                            "Lists and operates workflow runs",
                            "4711 list --state blocked",
                            "4711 retry checkout order-17",
                            "4711 complete checkout order-17 charge --string R-204"),
                    entry("cluster", "Shows or changes the members of its cluster", "4711", "4711 lead b")),
            group("Set up", entry("generate-completion", "Prints a completion script for bash and zsh", "")));

    private Help() {}

    record Group(String title, List<Entry> entries) {}

    /**
     * One command.
     *
     * @param examples the arguments after its name
     */
    record Entry(String name, String summary, List<String> examples) {}

    private static Group group(String title, Entry... entries) {
        return new Group(title, List.of(entries));
    }

    private static Entry entry(String name, String summary, String... examples) {
        return new Entry(name, summary, List.of(examples));
    }

    /** Turns {@code help COMMAND} into {@code COMMAND --help}, and returns other arguments as they are. */
    static String[] translate(String[] arguments) {
        if (arguments.length == 0 || !arguments[0].equals("help")) {
            return arguments;
        }
        return arguments.length == 1 || arguments[1].equals("help") || arguments[1].startsWith("-")
                ? new String[] {"--help"}
                : new String[] {arguments[1], "--help"};
    }

    /** Adds the overview to the main command, and the examples to its subcommands. */
    static void addTo(CommandLine line) {
        UsageMessageSpec usage = line.getCommandSpec().usageMessage();
        usage.commandListHeading("");
        usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> overview());
        usage.footer(
                "%nExamples:",
                "  reknit list data/store",
                "  reknit backup data --to /mnt/backups",
                "  reknit status 4711",
                "%nFor the options and examples of a command: reknit help COMMAND");
        for (Group group : GROUPS) {
            for (Entry each : group.entries) {
                CommandLine command = line.getSubcommands().get(each.name);
                if (command != null) {
                    command.getCommandSpec().usageMessage().footer(examples(each));
                }
            }
        }
    }

    private static String overview() {
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            text.append("%n%s:%n".formatted(group.title));
            group.entries.forEach(each -> text.append("  %-20s %s%n".formatted(each.name, each.summary)));
        }
        return text.toString();
    }

    private static String[] examples(Entry entry) {
        List<String> lines = new ArrayList<>(List.of("%nExamples:"));
        entry.examples.forEach(each -> lines.add(("  reknit " + entry.name + " " + each).stripTrailing()));
        return lines.toArray(String[]::new);
    }
}
