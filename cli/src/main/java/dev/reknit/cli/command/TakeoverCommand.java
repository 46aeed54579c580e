package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.inspect.StrandedCalls;
import dev.reknit.cli.location.KeyArguments;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.Scratch;
import dev.reknit.cli.location.SiteArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.render.WorkProgress;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code reknit takeover SITE --to FOLDER}. */
@Command(
        name = "takeover",
        mixinStandardHelpOptions = true,
        description = {
            "Makes this site the primary: fetches a shipped store, verifies it, and fences the previous primary.",
            "If it is interrupted, run it again."
        })
public final class TakeoverCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private SiteArguments arguments = new SiteArguments();

    @Mixin
    private KeyArguments keys = new KeyArguments();

    @Option(
            names = "--dry-run",
            description = "Runs a drill in a temporary folder, beside --to if that is given, without fencing the"
                    + " primary.")
    private boolean dryRun;

    @Option(
            names = "--compare",
            paramLabel = "FOLDER",
            converter = LocationArguments.Store.class,
            description = "The store of the primary, to count the lost calls.")
    private @Nullable String first;

    @Option(
            names = "--quorum",
            paramLabel = "MEMBERS",
            converter = LocationArguments.Members.class,
            description = "The members of the store's quorum, if they need passwords or were replaced; none,"
                    + " if the quorum is lost.")
    private @Nullable String quorum;

    @Option(
            names = "--as-is",
            description =
                    "Promotes the standby in --to as it is, when the site is lost too. The primary is not fenced.")
    private boolean asIs;

    private final Map<String, Object> facts = new LinkedHashMap<>();
    private final List<String> lines = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        if (first != null && !dryRun) {
            throw new ParameterException(
                    spec.commandLine(), "--compare is for --dry-run; after a takeover, see: reknit stranded");
        }
        if (asIs) {
            return continueUnchanged();
        }
        try (Standby standby = arguments.standby()) {
            if (quorum != null) {
                standby.useQuorum(quorum.equals("none") ? "" : quorum);
            }
            if (dryRun) {
                drill(standby);
            } else if (arguments.to != null) {
                takeOver(standby, arguments.to);
            } else {
                throw new ParameterException(
                        spec.commandLine(), "Specify the store's destination: --to FOLDER, or give --dry-run");
            }
        } catch (IllegalArgumentException e) {
            throw new CannotException("The quorum cannot be used: " + e.getMessage() + ".");
        } finally {
            // Print the result even if a step after the takeover has failed.
            if (!lines.isEmpty()) {
                (arguments.json ? List.of(Json.of(facts)) : lines)
                        .forEach(spec.commandLine().getOut()::println);
            }
        }
        return 0;
    }

    private int continueUnchanged() throws IOException {
        if (arguments.to == null || dryRun) {
            throw new ParameterException(spec.commandLine(), "--as-is needs --to FOLDER, and no --dry-run");
        }
        try (Folder folder = SiteArguments.open(arguments.to)) {
            long position = StoreVerification.of(folder).last();
            if (!folder.list().contains(FolderStore.STANDBY) || position == 0) {
                throw new CannotException(
                        "There is no standby in " + folder + ". Name the folder that reknit standby has filled.");
            }
            check(folder);
            Standby.promote(folder, position);
            spec.commandLine()
                    .getOut()
                    .println(
                            arguments.json
                                    ? Json.of(Map.of("position", position))
                                    : "Took over at position " + position
                                            + ". The former primary is not fenced: make sure that it stays down, and ship to a new site.");
            return 0;
        }
    }

    private void takeOver(Standby standby, String to) throws IOException {
        long began = System.nanoTime();
        try (Folder folder = SiteArguments.open(to)) {
            note(standby.takeOver(folder, this::check), began);
            lines.add("Start the program on " + Texts.plain(folder.toString())
                    + ("none".equals(quorum) ? ", without ship.quorum or with a new one." : "."));
        }
        if (arguments.backups != null) {
            try (Folder folder = SiteArguments.open(arguments.backups)) {
                lines.add(
                        standby.updateBackups(folder)
                                ? "The backups are in " + folder + "."
                                : "No backups were shipped.");
                Standby.release(folder);
            }
        }
    }

    private void drill(Standby standby) throws IOException {
        Path to = arguments.to == null ? null : new StoreLocation(arguments.to).pathIfAny();
        if (to != null) {
            standby.checkUsable(new ReadOnlyFolder(to));
        }
        Path scratch = scratch(to);
        // Read the primary first: calls that it acknowledges during the drill would not have been lost.
        try (StoreView compared = first == null ? null : StrandedCalls.view(first, keys);
                Folder folder = DiskFolder.open(scratch.resolve("store"))) {
            StrandedCalls lost = compared == null ? null : StrandedCalls.of(compared, standby, event -> {});
            long began = System.nanoTime();
            Standby.Shipment shipment = standby.rehearse(folder, this::check);
            FolderStore.open(folder, new FolderStoreSettings(LogSettings.DEFAULTS, keys.keys(), false))
                    .close();
            note(shipment, began);
            if (lost != null) {
                facts.put("lost", lost.asMap());
                lines.add("That is " + lost + ".");
            }
            Duration lease = standby.lease();
            if (!lease.isZero()) {
                facts.put("leaseMillis", lease.toMillis());
                lines.add("The quorum answers. A takeover also waits for its lease of "
                        + WorkProgress.time(lease.toNanos()) + " to expire.");
            }
            checkBackups();
        } finally {
            Scratch.delete(scratch);
        }
    }

    /** Returns a scratch folder, if possible on the disk that a takeover would use. */
    private static Path scratch(@Nullable Path to) throws IOException {
        Path above = to == null ? null : to.toAbsolutePath().getParent();
        return above != null && Files.isWritable(above)
                ? Files.createTempDirectory(above, "reknit-drill")
                : Files.createTempDirectory("reknit-drill");
    }

    private void checkBackups() {
        if (arguments.backups == null) {
            return;
        }
        Folder shipped = new BackupTarget(arguments.site, getClass().getClassLoader()).read(arguments.repository);
        try (BackupRepository backups = BackupRepository.open(shipped, RepositoryArguments.orNone(keys.keys()))) {
            List<String> damage = backups.verify();
            if (!damage.isEmpty()) {
                throw new CannotException(
                        "The backups are damaged: " + damage.get(0) + ". Repair them at the primary.");
            }
            List<Backup> complete = backups.backups().stream()
                    .filter(each -> !each.isOfReplacedStore())
                    .filter(each -> each.missed().isEmpty())
                    .toList();
            if (complete.isEmpty()) {
                throw new CannotException("No complete backup was shipped. Set backup.to at the primary.");
            }
            Instant newest = complete.getLast().ended();
            Duration age = Duration.between(newest, Instant.now());
            facts.put("backups", complete.size());
            facts.put("backupAgeMillis", age.toMillis());
            lines.add("Complete backups: " + complete.size() + ". The newest is of " + newest + ", "
                    + WorkProgress.time(Math.max(0, age.toNanos())) + " ago.");
        }
    }

    private void check(Folder folder) {
        Findings found = Findings.of(folder, keys.keys());
        if (found.isDamaged()) {
            throw new CannotException(
                    "The shipped store is damaged: " + found.damage().get(0)
                            + ". Repair the primary. If that is gone, choose an earlier --generation, or delete"
                            + " the file standby in the folder of --to, and see: reknit repair");
        }
        if (found.unknown() != null) {
            throw new CannotException("The shipped store cannot be verified. " + found.unknown());
        }
    }

    private void note(Standby.Shipment shipment, long began) {
        long nanos = System.nanoTime() - began;
        long age = Math.max(0, Duration.between(shipment.time(), Instant.now()).toNanos() - nanos);
        facts.putAll(SiteArguments.asMap(shipment));
        facts.put("dryRun", dryRun);
        facts.put("millis", TimeUnit.NANOSECONDS.toMillis(nanos));
        facts.put("ageMillis", TimeUnit.NANOSECONDS.toMillis(age));
        lines.add((dryRun ? "Would take over" : "Took over") + " with token " + shipment.token() + " at position "
                + shipment.position() + ": " + Texts.size(shipment.bytes()) + " verified, in "
                + WorkProgress.time(nanos) + ".");
        lines.add("Calls acknowledged after " + shipment.time() + ", " + WorkProgress.time(age) + " ago, "
                + (dryRun ? "could" : "may") + " be lost.");
    }
}
