package dev.reknit.cli.command;

import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.inspect.NeededKeys;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.render.FindingsReport;
import dev.reknit.cli.render.WorkProgress;
import dev.reknit.cli.repair.GoodCopies;
import dev.reknit.cli.repair.RepairPlan;
import dev.reknit.cli.repair.StoreRepair;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.internal.JournalCopy;
import dev.reknit.runtime.store.internal.SharedStoreLocator;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code reknit verify FOLDER}. */
@Command(
        name = "verify",
        mixinStandardHelpOptions = true,
        description = {
            "Checks every byte of a store, that no checkpoint is missing, and that each object can be"
                    + " recovered. In an encrypted store, the last two checks and tamper detection need its keys.",
            "Exits with 1 if it is damaged, and with 3 if a check could not be made. Changes nothing; the store may be in use. It also verifies a"
                    + " backup repository or a site, and exits with 1 if these need a key that was not given."
        })
public final class VerifyCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec;

    @Mixin
    private StoreArguments arguments = new StoreArguments();

    @Option(
            names = "--from",
            paramLabel = "TARGET",
            description = "Backups of the store, or its shipped site: shows the plan of a repair from there.")
    private @Nullable BackupTarget from;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        StoreLocation place = arguments.place();
        BackupTarget repository = RepositoryArguments.at(place);
        if (repository != null) {
            try (Standby site = repository.site()) {
                return site == null ? verifiedBackups(repository) : verifiedSite(site, repository);
            }
        }
        GoodCopies.refuseReplica(place.pathIfAny());
        Map<Identity, StoreLocation> objects = place.objects();
        return objects.isEmpty() ? report(place, confirmed(place), keysInUse(place)) : verifiedShared(place, objects);
    }

    /** Verifies the objects of a shared store. The text has one summary, and details only of objects with findings. */
    private int verifiedShared(StoreLocation place, Map<Identity, StoreLocation> objects) throws IOException {
        try (WorkProgress progress = WorkProgress.onTerminal(spec.commandLine(), json)) {
            SharedReport report = new SharedReport(progress, objects.size());
            Map<Identity, StoreLocation> remaining = new LinkedHashMap<>(objects);
            try {
                readInBatches(place, remaining, report);
            } catch (StoreException | OutOfMemoryError incomplete) {
                // An object exceeds the heap, or the connection was lost. Single objects are streamed, with retries.
                for (Map.Entry<Identity, StoreLocation> each : remaining.entrySet()) {
                    report.add(each.getKey(), each.getValue(), confirmed(each.getValue()), keysInUse(each.getValue()));
                }
            }
            return report.finish();
        }
    }

    /** Verifies objects as of one moment, and removes each from {@code remaining} when it is reported. */
    private void readInBatches(StoreLocation place, Map<Identity, StoreLocation> remaining, SharedReport report) {
        KeyProvider keys = arguments.keys();
        try (SharedStoreLocator.Transaction transaction = place.readShared()) {
            Set<Member> present = new HashSet<>(transaction.objects());
            List<Member> members = remaining.keySet().stream()
                    .map(each -> new Member(each.name(), each.key()))
                    .filter(present::contains)
                    .toList();
            transaction.read(members, (member, files) -> {
                Identity object = new Identity(member.name(), member.key());
                try {
                    report.add(
                            object,
                            Objects.requireNonNull(remaining.get(object)),
                            Findings.of(files, keys).withStates(files, keys),
                            List.copyOf(NeededKeys.of(files)));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                remaining.remove(object);
            });
        }
    }

    /** Prints and counts the findings of a shared store's objects. */
    private final class SharedReport {
        private final PrintWriter out = spec.commandLine().getOut();
        private final Set<String> keys = new TreeSet<>();
        private final WorkProgress progress;
        private final Runnable counted;
        private int objects;
        private int damaged;
        private int incomplete;
        private int code;

        SharedReport(WorkProgress progress, int expected) {
            this.progress = progress;
            this.counted = progress.counting("verified", expected);
        }

        void add(Identity object, StoreLocation place, Findings found, List<String> keysOfObject) throws IOException {
            boolean isIncomplete = found.exitCode() == ExitCode.CANNOT;
            if (json) {
                report(place, found, keysOfObject);
            } else if (found.isDamaged()
                    || !found.verification().flaws().isEmpty()
                    || !found.tooLarge().isEmpty()
                    || (isIncomplete && incomplete == 0)) {
                progress.beforeOutput();
                out.print(Texts.object(object) + ": ");
                report(place, found, List.of());
            }
            keys.addAll(keysOfObject);
            objects++;
            damaged += found.isDamaged() ? 1 : 0;
            incomplete += isIncomplete ? 1 : 0;
            code = Math.max(code, found.exitCode());
            counted.run();
        }

        /** Prints the summary, and returns the exit code. */
        int finish() {
            progress.erase();
            if (!json) {
                printKeys(keys);
                out.println((objects == 1 ? "1 object" : objects + " objects")
                        + (damaged == 0 ? "" : "; " + damaged + " damaged")
                        + (incomplete == 0 ? "" : "; " + incomplete + " not checked completely"));
                if (code == 0) {
                    out.println("Nothing is wrong.");
                }
            }
            return code;
        }
    }

    private void printKeys(Collection<String> keys) {
        if (!keys.isEmpty()) {
            spec.commandLine().getOut().println("Keys in use: " + Texts.plain(String.join(", ", keys)));
        }
    }

    /** Verifies a backup repository by reading each piece of each backup. A repository has no log to verify. */
    private int verifiedBackups(BackupTarget folder) {
        try (BackupRepository backups = RepositoryArguments.openToRead(folder, arguments.keys())) {
            int count = backups.backups().size();
            List<String> damage = verify(backups);
            return report(
                    count,
                    damage,
                    new NeededKeys().add(backups, ""),
                    "All other files can be restored. Supply any missing key. To make the next backup store the"
                            + " damaged data again: reknit repair " + Texts.argument(folder.toString()));
        }
    }

    private List<String> verify(BackupRepository backups) {
        try (WorkProgress progress = WorkProgress.of(spec.commandLine(), json)) {
            return backups.verify(progress);
        }
    }

    /** Verifies the newest state and all backups at a site, and checks the keys of every generation. */
    private int verifiedSite(Standby site, BackupTarget target) throws IOException {
        List<String> damage = new ArrayList<>();
        Map<String, JournalCopy> states = site.states();
        for (Map.Entry<String, JournalCopy> each : states.entrySet()) {
            damage.addAll(NeededKeys.missing(each.getValue().files(), "Generation " + each.getKey(), arguments.keys()));
        }
        if (damage.isEmpty()) {
            Findings found = Findings.of(site.newest().files(), arguments.keys());
            damage.addAll(found.damage());
            Stream.ofNullable(found.unknown()).forEach(damage::add);
        }
        int count = 0;
        for (String each : site.repositories()) {
            try (BackupRepository backups =
                    BackupRepository.open(target.read(each), RepositoryArguments.orNone(arguments.keys()))) {
                count += backups.backups().size();
                verify(backups).forEach(text -> damage.add("repository " + each + ": " + text));
            }
        }
        NeededKeys keys = new NeededKeys().add(site, target, arguments.keys());
        String remedy = "Supply any missing key. A running primary ships damaged objects again, once you delete them.";
        if (RepositoryArguments.hasRepository(target)) {
            try (BackupRepository backups = RepositoryArguments.openToRead(target, arguments.keys())) {
                count += backups.backups().size();
                damage.addAll(verify(backups));
                keys.add(backups, "");
            }
            remedy += " For damaged backups, run instead: reknit repair " + Texts.argument(target.toString());
        }
        return report(count, damage, keys, remedy);
    }

    private int report(int backups, List<String> damage, NeededKeys keys, String remedy) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(Json.of(
                    Map.of("backups", backups, "damaged", !damage.isEmpty(), "damage", damage, "keys", keys.ids())));
        } else {
            out.println(backups == 1 ? "1 backup" : backups + " backups");
            printKeys(keys.ids());
            damage.forEach(each -> out.println("DAMAGED  " + Texts.plain(each)));
            List<String> former = keys.former(arguments.keys());
            out.println(
                    !damage.isEmpty()
                            ? remedy
                            : former.isEmpty()
                                    ? "Nothing is wrong."
                                    : "Nothing is damaged, but " + Texts.plain(String.join("; ", former)) + ".");
        }
        return damage.isEmpty() ? 0 : ExitCode.FOUND;
    }

    /** Checks a store, and repeats the check to distinguish damage from a write in progress. */
    private Findings confirmed(StoreLocation place) throws IOException {
        Findings found = found(place);
        arguments.warnOfCluster(place);
        for (int i = 1; i < StoreArguments.LOOKS && found.isDamaged(); i++) {
            Findings again = found(place);
            i = again.damage().equals(found.damage()) ? StoreArguments.LOOKS : i;
            found = again;
        }
        return found;
    }

    private int report(StoreLocation place, Findings found, List<String> keys) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        RepairPlan plan = from == null
                        || !found.isDamaged()
                        || !found.unreadable().isEmpty()
                        || !found.forks().isEmpty()
                ? null
                : plan(place);
        if (json) {
            Map<String, Object> map = FindingsReport.asMap(found);
            if (!keys.isEmpty()) {
                map.put("keys", keys);
            }
            if (from != null) {
                map.put("mendable", plan == null ? Map.of() : plan.restored());
            }
            if (plan != null) {
                map.put("plan", plan.asMap());
            }
            out.println(Json.of(map));
        } else {
            printKeys(keys);
            FindingsReport.print(found, place, from != null, out);
            if (plan != null) {
                plan.print(from, out);
                out.println("To do that: reknit repair " + Texts.argument(place.toString()) + " --from "
                        + Texts.argument("" + from));
            }
        }
        return found.exitCode();
    }

    private static List<String> keysInUse(StoreLocation place) throws IOException {
        try (Folder folder = place.pin()) {
            return List.copyOf(NeededKeys.of(folder));
        }
    }

    private RepairPlan plan(StoreLocation place) throws IOException {
        try (Folder folder = place.pin();
                GoodCopies copies = GoodCopies.open(from, folder, arguments.keys())) {
            return new StoreRepair(folder, copies, arguments.keys(), false).preview();
        }
    }

    private Findings found(StoreLocation place) throws IOException {
        try (Folder folder = place.pin();
                WorkProgress progress = WorkProgress.of(spec.commandLine(), json)) {
            Folder counted = progress.of(folder);
            return Findings.of(counted, arguments.keys()).withStates(counted, arguments.keys());
        }
    }
}
