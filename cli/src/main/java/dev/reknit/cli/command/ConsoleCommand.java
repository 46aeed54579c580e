package dev.reknit.cli.command;

import dev.reknit.cli.console.ConsoleOptions;
import dev.reknit.cli.console.ConsoleProgram;
import dev.reknit.cli.console.ConsoleSession;
import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.location.KeyArguments;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.console.ConsoleServer;
import dev.reknit.runtime.durable.backup.BackupTarget;
import java.io.IOException;
import java.net.BindException;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit console PID|FOLDER}. */
@Command(
        name = "console",
        mixinStandardHelpOptions = true,
        description = {
            "Serves a read-only web page about a running application or a store, and prints its address.",
            "Listens on the loopback interface until it is interrupted."
        })
public final class ConsoleCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "PID|FOLDER",
            converter = Subject.class,
            description = "A process id, or the folder or database URL of a store. Put ./ before a folder whose name"
                    + " is a number.")
    private String subject = "";

    @Mixin
    private KeyArguments keys = new KeyArguments();

    @Option(names = "--backups", paramLabel = "REPOSITORY", description = RepositoryArguments.DESCRIPTION)
    private @Nullable BackupTarget backups;

    @Option(names = "--values", description = "Shows the arguments of journaled calls, which may be secrets.")
    private boolean withValues;

    @Option(names = "--port", paramLabel = "N", description = "The port, 1024 to 65535; by default, a free one.")
    private int port;

    static final class Subject implements ITypeConverter<String> {
        @Override
        public String convert(String value) {
            String _ = new LocationArguments.Store().convert(value);
            return value;
        }
    }

    @Override
    public Integer call() throws IOException {
        if (port != 0 && (port < 1024 || port > 65535)) {
            throw new ParameterException(spec.commandLine(), "--port is " + port + "; it must be 1024 to 65535");
        }
        ConsoleOptions options = new ConsoleOptions(keys.keys(), keys.forCommand(), backups, withValues);
        try (ConsoleSession session = subject.matches("\\d{1,18}")
                        ? new ConsoleSession(new ConsoleProgram(Long.parseLong(subject)), options)
                        : new ConsoleSession(new StoreLocation(subject), options);
                ConsoleServer server = new ConsoleServer(port, session.endpoints())) {
            spec.commandLine().getErr().println("Open this address in a browser. Ctrl-C stops the console.");
            spec.commandLine().getErr().flush();
            spec.commandLine().getOut().println(server.address());
            spec.commandLine().getOut().flush();
            new CountDownLatch(1).await();
        } catch (BindException taken) {
            throw new CannotException(
                    "Cannot listen on port " + port + ": " + taken.getMessage() + ". Omit --port to use a free one.");
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        return 0;
    }
}
