package dev.reknit.cli;

import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.BackupTarget;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.Verification;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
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
            "Exits with 1 if it is damaged. Changes nothing; the store may be in use. It also verifies a"
                    + " backup repository."
        })
final class VerifyCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec;

    @Mixin
    private StoreArguments arguments = new StoreArguments();

    @Option(
            names = "--from",
            paramLabel = "TARGET",
            description = "A repository with backups of the store: shows which files they can repair.")
    private @Nullable BackupTarget from;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        StorePlace place = arguments.place();
        BackupTarget repository = RepositoryArguments.at(place);
        if (repository != null) {
            return verifiedBackups(repository);
        }
        GoodCopies.refuseReplica(place.pathIfAny());
        Collection<StorePlace> objects = place.objects().values();
        int code = 0;
        for (StorePlace each : objects.isEmpty() ? List.of(place) : objects) {
            code = Math.max(code, verified(each));
        }
        return code;
    }

    /** A folder of backups has no log; each piece of each backup is read. */
    private int verifiedBackups(BackupTarget folder) {
        PrintWriter out = spec.commandLine().getOut();
        try (BackupRepository backups = RepositoryArguments.look(folder, arguments.keys())) {
            int count = backups.backups().size();
            List<String> damage;
            try (WorkProgress progress = WorkProgress.of(spec.commandLine(), json)) {
                damage = backups.verify(progress);
            }
            if (json) {
                out.println(Json.of(Map.of("backups", count, "damaged", !damage.isEmpty(), "damage", damage)));
            } else {
                out.println(count == 1 ? "1 backup" : count + " backups");
                damage.forEach(each -> out.println("DAMAGED  " + Texts.plain(each)));
                out.println(
                        damage.isEmpty()
                                ? "Nothing is wrong."
                                : "All other files can be restored. To make the next backup store the"
                                        + " damaged data again: reknit repair " + Texts.argument(folder.toString()));
            }
            return damage.isEmpty() ? 0 : Reknit.FOUND;
        }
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
        Map<String, Long> mendable = from == null || !found.isDamaged() ? Map.of() : mendable(place, from, found);
        if (json) {
            Map<String, Object> map = asMap(found);
            if (from != null) {
                map.put("mendable", mendable);
            }
            out.println(Json.of(map));
        } else {
            print(found, place, out);
            mendable.forEach((file, backup) -> out.println(file + " is intact in backup " + backup));
            if (from != null && found.isDamaged()) {
                out.println(
                        mendable.isEmpty()
                                ? "The backups can repair none of it."
                                : "To restore these files: reknit repair " + Texts.argument(place.toString())
                                        + " --from " + Texts.argument(from.toString()));
            }
        }
        return found.isDamaged() ? Reknit.FOUND : 0;
    }

    private Map<String, Long> mendable(StorePlace place, BackupTarget target, Findings found) throws IOException {
        Path path = place.pathIfAny();
        try (Folder folder = path == null ? place.look() : new ReadOnlyFolder(path.toRealPath());
                BackupRepository backups = RepositoryArguments.look(target, arguments.keys())) {
            return GoodCopies.in(backups, folder, found, false);
        }
    }

    private Findings found(StorePlace place) throws IOException {
        try (Folder folder = place.look();
                WorkProgress progress = WorkProgress.of(spec.commandLine(), json)) {
            // Its bytes, then its objects.
            return Findings.of(progress.of(folder, 2 * StoreFiles.bytes(folder)), arguments.keys());
        }
    }

    /** {@code journal from position 1 to 13; 4 checkpoints intact}. */
    static String summary(Verification found) {
        String log =
                found.first() == 0 ? "no journal" : "journal from position " + found.first() + " to " + found.last();
        int count = found.snapshots().size();
        return log + "; " + (count == 1 ? "1 checkpoint" : count + " checkpoints") + " intact";
    }

    static void print(Findings findings, StorePlace place, PrintWriter out) {
        Verification found = findings.verification();
        out.println(summary(found));
        for (Flaw each : found.flaws()) {
            out.println((each.kind() == Flaw.Kind.TORN ? "torn     " : "DAMAGED  ") + each.file() + ", byte "
                    + each.offset() + ": " + each.text());
        }
        findings.missing().forEach(each -> out.println("MISSING  " + each.file() + ": " + each.text()));
        findings.lost().forEach(each -> out.println("LOST     " + Texts.object(each) + " cannot be recovered"));
        findings.gaps().forEach(each -> out.println("GAP      " + each));
        if (findings.isDamaged()) {
            out.println("The store is damaged. Restore a backup, or discard the damaged data: reknit repair "
                    + Texts.argument(place.toString()));
        } else if (found.flaws().isEmpty()) {
            out.println("Nothing is wrong.");
        } else {
            out.println("The store truncates this when it opens; if it is in use, this may be a write in progress.");
        }
        if (findings.unknown() != null && !found.isDamaged()) {
            out.println("Whether a checkpoint is missing or an object is lost is not known: " + findings.unknown());
        }
    }

    static Map<String, Object> asMap(Findings findings) {
        Map<String, Object> map = asMap(findings.verification());
        map.put("damaged", findings.isDamaged());
        map.put("missing", findings.missing().stream().map(VerifyCommand::asMap).toList());
        map.put("lost", findings.lost().stream().map(Texts::object).toList());
        map.put("gaps", findings.gaps());
        if (findings.unknown() != null) {
            map.put("unknown", findings.unknown());
        }
        return map;
    }

    static Map<String, Object> asMap(Verification found) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("damaged", found.isDamaged());
        map.put("first", found.first());
        map.put("last", found.last());
        map.put("checkpoints", found.snapshots().stream().map(Snapshot::number).toList());
        map.put("flaws", found.flaws().stream().map(VerifyCommand::asMap).toList());
        return map;
    }

    private static Map<String, Object> asMap(Flaw flaw) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("kind", flaw.kind().name().toLowerCase(Locale.ROOT));
        map.put("file", flaw.file());
        map.put("offset", flaw.offset());
        map.put("text", flaw.text());
        return map;
    }
}
