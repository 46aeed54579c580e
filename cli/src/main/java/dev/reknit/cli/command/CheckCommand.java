package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.location.ApplicationClasses;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.Scratch;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.render.WorkProgress;
import dev.reknit.cli.repair.StoreRestoration;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.durable.backup.StoreRestore;
import dev.reknit.runtime.durable.check.CheckReport;
import dev.reknit.runtime.durable.check.RecoveryCheck;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreRedirection;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.internal.SharedStoreLocator;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.runtime.view.Json;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.RunStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code reknit check FOLDER --class-path PATH}. */
@Command(
        name = "check",
        mixinStandardHelpOptions = true,
        description = {
            "Shows what the recovery of a build would do with a store, or with a backup of one.",
            "Exits with 1 if the state would be rejected, a stored value would not arrive, or a field would lack its"
                    + " initial value. Changes nothing, and constructs no durable object; the store may be in use."
        })
public final class CheckCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private StoreArguments arguments = new StoreArguments();

    @Option(
            names = {"--class-path", "-cp"},
            required = true,
            paramLabel = "PATH",
            description =
                    "The woven build with its libraries, as for java: folders, jars, lib/*, or a Spring Boot jar.")
    private List<String> classPath = new ArrayList<>();

    @Option(
            names = "--accept",
            paramLabel = "NAME",
            description = "An intended difference, by the name that the check shows. May be repeated.")
    private List<String> accepted = new ArrayList<>();

    @Option(
            names = "--store",
            paramLabel = "NAME",
            description = "The store's name in @Checkpointed(store = ...), unless it is default or in the URL.")
    private @Nullable String store;

    @Mixin
    private BackupChoice choice = new BackupChoice();

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        CheckReport report = new CheckReport(accepted);
        Scratch.with(scratch -> {
            try (ApplicationClasses build = ApplicationClasses.of(classPath, scratch)) {
                checkApart(build, report, scratch.resolve("store"));
                if (report.hasUnclaimed()) {
                    build.requireComplete();
                }
            }
        });
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(Json.of(new TreeMap<>(Map.of(
                    "objects", report.objects(),
                    "passed", report.passes(),
                    "differences",
                            report.items().stream().map(CheckReport.Item::asMap).toList(),
                    "unusedAccepts", report.unused()))));
        } else {
            report.lines("--accept '%s'").forEach(each -> out.println(Texts.plain(each)));
        }
        return report.passes() ? 0 : ExitCode.FOUND;
    }

    /** Static initializers may construct a singleton, which must not open the store that the build configures. */
    private void checkApart(ApplicationClasses build, CheckReport report, Path scratch) throws IOException {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        Durables.of(environment).detach();
        Stores.of(environment).redirect(new StoreRedirection(_ -> false, (name, settings) -> false, name -> {
            throw new IllegalStateException("reknit check lets no application code open the store " + name
                    + "; move that out of the static initializer");
        }));
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(build); // Codecs are found through it.
        try (Environment.Binding _ = environment.bind();
                WorkProgress progress = WorkProgress.of(spec.commandLine(), json)) {
            check(build, report, scratch, progress);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private String storeName() {
        String[] url = arguments.place().text().split("#", 2);
        return store != null
                ? store
                : url.length > 1 && url[0].startsWith("jdbc:") ? url[1].split("/", -1)[0] : Stores.DEFAULT;
    }

    private void check(ApplicationClasses build, CheckReport report, Path scratch, WorkProgress progress)
            throws IOException {
        RecoveryCheck check = new RecoveryCheck(build.durable(), build::durable, storeName(), report);
        KeyProvider keys = RepositoryArguments.orNone(arguments.keys());
        StoreLocation place = arguments.place();
        BackupTarget repository = RepositoryArguments.at(place);
        if (repository != null) {
            place = new StoreLocation(scratch);
            restore(repository, place, progress);
        } else if (choice.isExplicit() || choice.moment() != null) {
            throw new CannotException("--backup and --at select a backup, but " + place + " is not a repository.");
        }
        if (place.isShared()) {
            try (SharedStoreLocator.Transaction shared = place.readShared()) {
                var objects = shared.objects();
                Runnable counted = progress.counting("checked", objects.size());
                shared.read(objects, (object, files) -> {
                    check.check(files, keys);
                    counted.run();
                });
            }
            try (RunStore runs = place.sharedRuns(keys)) {
                if (runs != null) {
                    report.add(RecoveryCheck.uncheckedRuns());
                    new RunsCheck(build, report).check(new Operations(runs));
                }
            }
            return;
        }
        try (Folder folder = place.snapshot()) {
            arguments.warnOfCluster(place);
            check.check(progress.of(folder), keys);
        }
        if (report.contains(RecoveryCheck.uncheckedRuns())) {
            try (StoreView view = StoreArguments.view(place.pin(), keys)) {
                new RunsCheck(build, report).check(view, place);
            }
        }
    }

    private void restore(BackupTarget repository, StoreLocation to, WorkProgress progress) throws IOException {
        try (BackupRepository backups = RepositoryArguments.openToRead(repository, arguments.keys())) {
            List<Backup> all = choice.candidates(backups);
            Backup backup = choice.last(backups, all);
            if (!backup.isStore()) {
                throw new CannotException(
                        Texts.plain(backup.source()) + " is not a store. Select one in it with --of.");
            }
            StoreRestore restore = new StoreRestore(backups, backup.source(), arguments.keys());
            var _ = new StoreRestoration(restore, backup, null, null, arguments.keys()).run(to, progress);
        }
    }
}
