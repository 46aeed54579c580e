package dev.reknit.cli;

import dev.reknit.cli.command.BackupCommand;
import dev.reknit.cli.command.BackupsCommand;
import dev.reknit.cli.command.BreakerCommand;
import dev.reknit.cli.command.CheckCommand;
import dev.reknit.cli.command.CheckpointCommand;
import dev.reknit.cli.command.ClusterCommand;
import dev.reknit.cli.command.CompactCommand;
import dev.reknit.cli.command.ConsoleCommand;
import dev.reknit.cli.command.CopyCommand;
import dev.reknit.cli.command.DiffCommand;
import dev.reknit.cli.command.EventsCommand;
import dev.reknit.cli.command.ExportCommand;
import dev.reknit.cli.command.FilesCommand;
import dev.reknit.cli.command.ForgetCommand;
import dev.reknit.cli.command.GenerationsCommand;
import dev.reknit.cli.command.HoldersCommand;
import dev.reknit.cli.command.InDoubtCommand;
import dev.reknit.cli.command.InitCommand;
import dev.reknit.cli.command.ListCommand;
import dev.reknit.cli.command.LogCommand;
import dev.reknit.cli.command.QuorumCommand;
import dev.reknit.cli.command.RecoverCommand;
import dev.reknit.cli.command.RekeyCommand;
import dev.reknit.cli.command.ReliabilityCommand;
import dev.reknit.cli.command.RepairCommand;
import dev.reknit.cli.command.RestoreCommand;
import dev.reknit.cli.command.RunsCommand;
import dev.reknit.cli.command.ShowCommand;
import dev.reknit.cli.command.StandbyCommand;
import dev.reknit.cli.command.StatusCommand;
import dev.reknit.cli.command.StrandedCommand;
import dev.reknit.cli.command.TakeoverCommand;
import dev.reknit.cli.command.TopCommand;
import dev.reknit.cli.command.VerifyCommand;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.exit.FailureText;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.internal.OperatingSystem;
import dev.reknit.runtime.internal.ReleaseName;
import dev.reknit.runtime.store.FileOwners;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The entry point of the {@code reknit} launcher and of {@code java -jar reknit.jar}. */
@Command(
        name = "reknit",
        description =
                "Inspects, backs up, restores and repairs stores, and monitors and operates running applications.",
        subcommands = {
            ListCommand.class,
            ShowCommand.class,
            LogCommand.class,
            DiffCommand.class,
            HoldersCommand.class,
            InDoubtCommand.class,
            RunsCommand.class,
            VerifyCommand.class,
            CheckCommand.class,
            RepairCommand.class,
            CopyCommand.class,
            CompactCommand.class,
            BackupCommand.class,
            BackupsCommand.class,
            FilesCommand.class,
            RestoreCommand.class,
            ForgetCommand.class,
            InitCommand.class,
            RekeyCommand.class,
            StandbyCommand.class,
            TakeoverCommand.class,
            GenerationsCommand.class,
            StrandedCommand.class,
            QuorumCommand.class,
            ExportCommand.class,
            ConsoleCommand.class,
            StatusCommand.class,
            ReliabilityCommand.class,
            TopCommand.class,
            EventsCommand.class,
            BreakerCommand.class,
            ClusterCommand.class,
            RecoverCommand.class,
            CheckpointCommand.class,
            GenerateCompletion.class
        },
        mixinStandardHelpOptions = true,
        versionProvider = Reknit.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success, and nothing needs attention",
            "1:completed, and found damage or a difference",
            "2:wrong arguments",
            "3:failed: no such store or object, a wrong key, or damage"
        })
public final class Reknit {
    /**
     * The stack size of the command's thread. It is large because saved linked lists may be very long, and are
     * traversed recursively.
     */
    private static final long STACK_BYTES = 1L << 30;

    /** Encoded in advance, because other threads may keep the heap full. */
    private static final byte[] NO_MEMORY =
            ("reknit: " + FailureText.NO_MEMORY + "\n").getBytes(StandardCharsets.UTF_8);

    @Mixin
    private Root root = new Root();

    private Reknit() {}

    /** Runs a command and ends the JVM with its exit code. */
    public static void main(String[] arguments) {
        boolean verbose = List.of(arguments).contains("--verbose");
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", verbose ? "debug" : "off");
        System.setProperty("picocli.converters.excludes", "java\\.sql\\..*");
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            // The command may be waiting for the thread that has failed.
            if (failure instanceof Error) {
                abort(failure, arguments);
            }
            failure.printStackTrace();
        });
        Runnable command = () -> {
            try {
                System.exit(
                        run(Encoding.writer(System.out), Encoding.writer(System.err), Encoding.arguments(arguments)));
            } catch (Throwable failure) {
                abort(failure, arguments);
            }
        };
        new Thread(null, command, "reknit", STACK_BYTES).start();
    }

    /** Ends the JVM as a crash would, since a shutdown hook may wait for a thread that has failed. */
    private static synchronized void abort(Throwable failure, String[] arguments) {
        try {
            Refusals.report(
                    FailureText.ofUnexpected(failure), failure, List.of(arguments), Encoding.writer(System.err));
        } catch (OutOfMemoryError stillFull) {
            System.err.write(NO_MEMORY, 0, NO_MEMORY.length);
        } finally {
            Runtime.getRuntime().halt(ExitCode.CANNOT);
        }
    }

    /** Runs a command, and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... arguments) {
        FileOwners.inheritFromFolders();
        String[] words = Help.translate(arguments);
        CommandLine line = parser(words).setOut(out).setErr(err);
        if (words.length == 0) {
            line.usage(err);
            return ExitCode.USAGE;
        }
        for (String each : words) {
            if (each.matches("(?s)@[^@].*") && new File(each.substring(1)).isDirectory()) {
                String text = each + " names a folder, and no file of arguments. If it is a key, write @" + each + ".";
                return new Refusals().handleParseException(new CommandLine.ParameterException(line, text), words);
            }
        }
        // Drop --help, which would hide that the command does not exist.
        boolean isUnknown = !words[0].startsWith("-")
                && !words[0].startsWith("@")
                && !line.getSubcommands().containsKey(words[0]);
        return line.execute(
                isUnknown
                        ? Arrays.stream(words)
                                .filter(each -> !each.equals("--help"))
                                .toArray(String[]::new)
                        : words);
    }

    /** Returns a parser that knows at least the command that the arguments name. */
    static CommandLine parser(String[] arguments) {
        Refusals refusals = new Refusals();
        CommandLine line = commands(arguments)
                .registerConverter(Path.class, LocationArguments::path)
                .registerConverter(BackupTarget.class, LocationArguments::target)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(refusals)
                .setExecutionExceptionHandler(refusals);
        line.getSubcommands()
                .values()
                .forEach(each -> each.getCommandSpec().usageMessage().hidden(false));
        Help.addTo(line);
        if (OperatingSystem.IS_WINDOWS && System.console() == null) {
            // If TERM is set, as in Git Bash, picocli would write colours even to files and pipes.
            line.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
        }
        return line;
    }

    /**
     * Registers only the requested command if possible, since building the options of all takes longer than many
     * commands do.
     */
    private static CommandLine commands(String[] arguments) {
        for (Class<?> each : Reknit.class.getAnnotation(Command.class).subcommands()) {
            if (arguments.length > 0
                    && each.getSimpleName().toLowerCase(Locale.ROOT).equals(arguments[0] + "command")) {
                return new CommandLine(new Root()).addSubcommand(each);
            }
        }
        return new CommandLine(new Reknit());
    }

    /** The options that all commands share. */
    @Command(name = "reknit")
    static final class Root {
        @Option(
                names = "--verbose",
                scope = ScopeType.INHERIT,
                description = "Prints the runtime's log, and stack traces of errors.")
        private boolean verbose;
    }

    /** Reads the version and the commit from the jar. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() throws IOException {
            return new String[] {"reknit " + ReleaseName.of(Reknit.class)};
        }
    }
}
