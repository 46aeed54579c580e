package dev.reknit.cli.command;

import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.inspect.NeededKeys;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StorePlace;
import dev.reknit.cli.render.FindingsReport;
import dev.reknit.cli.render.WorkProgress;
import dev.reknit.cli.repair.GoodCopies;
import dev.reknit.cli.repair.RepairPlan;
import dev.reknit.cli.repair.StoreRepair;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.BackupTarget;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.internal.JournalCopy;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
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
        StorePlace place = arguments.place();
        BackupTarget repository = RepositoryArguments.at(place);
        if (repository != null) {
            try (Standby site = repository.site()) {
                return site == null ? verifiedBackups(repository) : verifiedSite(site, repository);
            }
        }
        GoodCopies.refuseReplica(place.pathIfAny());
        Collection<StorePlace> objects = place.objects().values();
        int code = 0;
        try (WorkProgress progress = WorkProgress.onTerminal(spec.commandLine(), json || objects.isEmpty())) {
            Runnable counted = progress.counting("verified", objects.size());
            for (StorePlace each : objects.isEmpty() ? List.of(place) : objects) {
                progress.beforeOutput();
                code = Math.max(code, verified(each));
                counted.run();
            }
        }
        return code;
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
            if (!keys.ids().isEmpty()) {
                out.println("Keys in use: " + Texts.plain(String.join(", ", keys.ids())));
            }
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

    private int verified(StorePlace place) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        Findings found = found(place);
        arguments.warnOfCluster(place);
        for (int i = 1; i < StoreArguments.LOOKS && found.isDamaged(); i++) {
            Findings again = found(place);
            i = again.damage().equals(found.damage()) ? StoreArguments.LOOKS : i;
            found = again;
        }
        List<String> keys = keysInUse(place);
        RepairPlan plan =
                from == null || !found.isDamaged() || !found.unreadable().isEmpty() ? null : plan(place);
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
            if (!keys.isEmpty()) {
                out.println("Keys in use: " + Texts.plain(String.join(", ", keys)));
            }
            FindingsReport.print(found, place, from != null, out);
            if (plan != null) {
                plan.print(from, out);
                out.println("To do that: reknit repair " + Texts.argument(place.toString()) + " --from "
                        + Texts.argument("" + from));
            }
        }
        return found.exitCode();
    }

    private static List<String> keysInUse(StorePlace place) throws IOException {
        try (Folder folder = place.pin()) {
            return List.copyOf(NeededKeys.of(folder));
        }
    }

    private RepairPlan plan(StorePlace place) throws IOException {
        try (Folder folder = place.pin();
                GoodCopies copies = GoodCopies.open(from, folder, arguments.keys())) {
            return new StoreRepair(folder, copies, arguments.keys(), false).preview();
        }
    }

    private Findings found(StorePlace place) throws IOException {
        try (Folder folder = place.pin();
                WorkProgress progress = WorkProgress.of(spec.commandLine(), json)) {
            // The store is read for its bytes, for three indexes of its objects, and for their states.
            Folder counted = progress.of(folder, 5 * StoreFiles.bytes(folder));
            return Findings.of(counted, arguments.keys()).withStates(counted, arguments.keys());
        }
    }
}
