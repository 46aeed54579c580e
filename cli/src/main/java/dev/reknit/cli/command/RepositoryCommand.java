package dev.reknit.cli.command;

import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.runtime.durable.backup.BackupTarget;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A command whose first argument is a backup repository. */
abstract class RepositoryCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Mixin
    RepositoryArguments arguments = new RepositoryArguments();

    @Parameters(index = "0", paramLabel = "REPOSITORY", description = RepositoryArguments.DESCRIPTION)
    @SuppressWarnings("NullAway.Init") // set by picocli
    BackupTarget target;

    @Option(names = "--json", description = "Prints one JSON object.")
    boolean json;

    final PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
