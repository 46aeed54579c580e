package dev.reknit.agent.command;

import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.internal.ReleaseName;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

/** The entry point of {@code java -jar reknit-agent.jar}. */
@Command(
        name = "reknit-agent",
        description = {
            "Weaves retries, fallbacks, redundancy and checkpoints into plain Java classes.",
            "To weave a program while it loads, start it with -javaagent:reknit-agent.jar[=key=value,...]."
        },
        subcommands = {AttachCommand.class, ReportCommand.class},
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:the JVM could not be attached to, or the report has errors",
            "2:wrong arguments, or a file that cannot be read"
        })
public final class Main {
    /** The exit code for success. */
    static final int DONE = 0;
    /** The exit code of a command that ran, and failed or found errors. */
    static final int FAILED = 1;
    /** The exit code for invalid usage. */
    static final int WRONG_USE = CommandLine.ExitCode.USAGE;

    private Main() {}

    /** Runs a command and ends the JVM with its exit code. */
    public static void main(String[] arguments) {
        CommandLine command = new CommandLine(new Main()).registerConverter(Path.class, Main::path);
        if (arguments.length == 0) {
            command.usage(System.err);
            System.exit(WRONG_USE);
        }
        System.exit(command.execute(arguments));
    }

    private static Path path(String value) {
        try {
            return Locations.path(value);
        } catch (LocationException e) {
            throw new CommandLine.TypeConversionException(e.getMessage());
        }
    }

    /** Reads the version and the commit from the jar. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() throws IOException {
            return new String[] {"reknit-agent " + ReleaseName.of(Main.class)};
        }
    }
}
