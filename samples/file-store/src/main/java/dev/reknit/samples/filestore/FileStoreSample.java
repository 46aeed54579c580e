package dev.reknit.samples.filestore;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line: runs the file store, or its crash test. */
@Command(
        name = "file-store",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "A file store that keeps what it has acknowledged, however its process ends.",
        subcommands = {Serve.class, Torture.class})
public final class FileStoreSample {
    /** Runs a command and exits with its status. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    /** Returns the command line, whose output streams a caller may replace. */
    public static CommandLine commandLine() {
        return new CommandLine(new FileStoreSample());
    }
}
