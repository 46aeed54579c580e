package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.inspect.Holdings;
import dev.reknit.cli.location.GivenKeys;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StorePlace;
import dev.reknit.cli.render.FindingsReport;
import dev.reknit.cli.repair.GoodCopies;
import dev.reknit.cli.repair.Losses;
import dev.reknit.cli.repair.PackRepair;
import dev.reknit.cli.repair.PendingRemovals;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.BackupTarget;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.LostObjects;
import dev.reknit.runtime.durable.format.PackSalvage;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Repair;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.Verification;
import dev.reknit.runtime.view.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.util.ArrayList;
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

/** {@code reknit repair FOLDER}. */
@Command(
        name = "repair",
        mixinStandardHelpOptions = true,
        description = {
            "Repairs a damaged store, discarding as little as possible. Prints its plan, and asks for"
                    + " confirmation.",
            "Nothing is deleted: discarded files stay in the folder as *.damaged. The store must not be in use.",
            "With --from, damaged files are first restored from backups. In a backup repository, damaged"
                    + " chunks are quarantined, so that the next backup stores them again.",
            "Objects with no remaining data are reset; finding them in an encrypted store requires its keys."
        })
public final class RepairCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private StoreArguments arguments = new StoreArguments();

    @Option(
            names = {"-y", "--yes"},
            description = "Skips the confirmation.")
    private boolean yes;

    @Option(
            names = "--from",
            paramLabel = "TARGET",
            description = "A repository with backups of the store, to repair it from.")
    private @Nullable BackupTarget backups;

    @Option(
            names = "--keep-older",
            description = "Keeps older states of the objects in a damaged or missing pack. Removed objects may return.")
    private boolean keepsOlder;

    @Option(names = "--json", description = "Prints one JSON object; never prompts, and changes nothing without --yes.")
    private boolean json;

    private final LogSettings log;

    RepairCommand() {
        this(LogSettings.DEFAULTS);
    }

    RepairCommand(LogSettings log) {
        this.log = log;
    }

    @Override
    public Integer call() throws IOException {
        StorePlace place = arguments.place();
        PrintWriter out = spec.commandLine().getOut();
        BackupTarget repository = RepositoryArguments.at(place);
        if (repository != null) {
            return repairedBackups(repository, out);
        }
        GoodCopies.refuseReplica(place.pathIfAny());
        try (Folder folder = place.open()) {
            return repairStore(folder);
        }
    }

    /** Repairs the store in a locked folder, and returns the exit code. */
    int repairStore(Folder locked) throws IOException {
        PendingRemovals pending = new PendingRemovals(locked, settings());
        Folder folder = pending.store();
        PrintWriter out = spec.commandLine().getOut();
        if (backups != null) {
            mend(folder, backups, out);
        }
        Findings before = Findings.of(folder, arguments.keys());
        Verification found = before.verification();
        boolean isInterrupted = pending.exist();
        Work work = before.isDamaged() || isInterrupted
                ? plan(folder, found, pending)
                : new Work(null, null, List.of(), Map.of());
        Repair.Plan plan = work.plan;
        List<String> losses = work.losses;
        if (!json && isInterrupted) {
            out.println("An earlier repair was interrupted. The store does not open until it is finished.");
        }
        if (!json && (before.isDamaged() || !isInterrupted)) {
            FindingsReport.print(before, arguments.place(), out);
        }
        if (!json && plan != null) {
            print(found, plan, work, out);
        }
        boolean repairing = plan != null && (yes || !json && isWanted(out));
        Repair.Report report = repairing ? repair(folder, work, pending) : null;
        boolean isWhole = report == null ? plan == null : !report.after().isDamaged();
        Findings after = report == null ? before : Findings.of(folder, arguments.keys());
        List<Identity> lost = isWhole ? after.lost() : List.of();
        if (json) {
            out.println(Json.of(asMap(found, plan, losses, report, lost)));
        } else if (report != null) {
            print(report, out);
        }
        if (!isWhole || lost.isEmpty() && after.missing().isEmpty()) {
            return isWhole && after.gaps().isEmpty() ? 0 : ExitCode.FOUND;
        }
        boolean isGivenUp = yes || !json && isWanted(after, out);
        if (isGivenUp) {
            giveUp(folder, lost);
        }
        return isGivenUp && after.gaps().isEmpty() ? 0 : ExitCode.FOUND;
    }

    private int repairedBackups(BackupTarget folder, PrintWriter out) {
        try (BackupRepository repository =
                RepositoryArguments.change(folder, arguments.keys(), BackupTarget.LOCK_WAIT)) {
            List<String> damage = repository.repair();
            if (json) {
                out.println(Json.of(Map.of("damage", damage)));
            } else {
                damage.forEach(each -> out.println("DAMAGED  " + Texts.plain(each)));
                out.println(
                        damage.isEmpty()
                                ? "Nothing is wrong."
                                : "Damaged packs are set aside, and nothing was deleted. Now back up"
                                        + " again, to replace their data from the source.");
            }
            return damage.isEmpty() ? 0 : ExitCode.FOUND;
        }
    }

    /** Takes what is whole in backups. What else is missing may show only when the log can be read again. */
    private void mend(Folder folder, BackupTarget from, PrintWriter out) throws IOException {
        try (BackupRepository repository = RepositoryArguments.look(from, arguments.keys())) {
            boolean isMended = true;
            while (isMended) {
                Findings findings = Findings.of(folder, arguments.keys());
                Map<String, Long> found = GoodCopies.in(repository, folder, findings, false);
                if (!json) {
                    found.forEach((file, backup) -> out.println(file + " is intact in backup " + backup));
                }
                isMended = !found.isEmpty() && (yes || !json && isAnswered("Restore it from there? [y/N] ", out));
                if (isMended) {
                    Map<String, Long> unused = GoodCopies.in(repository, folder, findings, true);
                }
            }
        }
    }

    /** Has the store miss nothing any more. */
    private void giveUp(Folder folder, List<Identity> lost) {
        try (FolderStore store = FolderStore.open(folder, settings())) {
            LostObjects.giveUp(store, lost);
        }
    }

    private FolderStoreSettings settings() {
        return new FolderStoreSettings(log, arguments.keys(), false);
    }

    /**
     * The steps of a repair.
     *
     * @param plan null if no file needs a repair
     * @param packs null if they are intact
     * @param removed the objects whose tombstones are in a discarded part of the journal
     */
    private record Work(
            Repair.@Nullable Plan plan, @Nullable PackRepair packs, List<String> losses, Map<Identity, Long> removed) {}

    /** An encrypted journal can be repaired, but not read, without its keys. */
    private Work plan(Folder folder, Verification found, PendingRemovals pending) throws IOException {
        Map<Identity, Long> removals = pending.read();
        Repair.Plan plan = found.isDamaged() || pending.exist() ? Repair.plan(folder, found) : null;
        try (StoreView view = StoreView.of(folder, new GivenKeys(arguments.keys()))) {
            Holdings holdings = Holdings.of(view);
            PackRepair packs = PackSalvage.isNeeded(holdings.index(), found.snapshots())
                    ? new PackRepair(holdings.index(), keepsOlder)
                    : null;
            plan = packs == null ? plan : packs.plan(folder, found);
            if (plan == null) {
                return new Work(null, null, List.of(), Map.of());
            }
            Losses losses = new Losses(view, holdings, found, plan, removals);
            List<String> sentences = new ArrayList<>(packs == null ? List.of() : packs.losses());
            sentences.addAll(losses.sentences());
            return new Work(plan, packs, sentences, losses.removed());
        } catch (CannotException noKeys) {
            if (!removals.isEmpty()) {
                throw noKeys;
            }
            String remedy = " without the keys: --key-file FILE or --key-variable NAME";
            if (found.flaws().stream().anyMatch(each -> each.file().endsWith(".snapshot"))) {
                throw new CannotException(
                        "Nothing was changed: a damaged file may be a pack of many objects, which cannot be salvaged"
                                + remedy);
            }
            return new Work(plan, null, List.of("the losses of each object cannot be determined" + remedy), Map.of());
        }
    }

    private Repair.Report repair(Folder folder, Work work, PendingRemovals pending) throws IOException {
        if (!work.removed.isEmpty()) {
            pending.add(work.removed);
        }
        Repair.Report report = work.packs == null ? Repair.of(folder) : work.packs.run(folder, settings());
        if (!work.removed.isEmpty()) {
            try (FolderStore store = FolderStore.open(folder, settings())) {
                LostObjects.remove(store, List.copyOf(work.removed.keySet()));
            }
        }
        pending.clear();
        return report;
    }

    private static void print(Verification found, Repair.Plan plan, Work work, PrintWriter out) {
        List<String> losses = work.losses;
        out.println("Repairing it means:");
        if (work.packs != null) {
            out.println("- the intact blocks of the packs are written to a new pack, with a new index");
        }
        plan.files().forEach(each -> out.println("- " + each + " is discarded; a copy stays as " + each + ".damaged"));
        if (plan.last() < plan.first()) {
            out.println("- the journal restarts at position " + plan.first() + ", and all its entries are discarded");
        } else if (plan.files().stream().anyMatch(each -> each.endsWith(".log"))) {
            out.println("- the journal goes from position " + plan.first() + " to " + plan.last()
                    + ", and its other entries are lost");
        }
        losses.forEach(each -> out.println("- " + each));
        boolean isUnread = found.flaws().stream().anyMatch(each -> each.file().endsWith(".log"));
        if (isUnread) {
            out.println("- calls in the damaged part after position " + found.last()
                    + " cannot be read; their objects are unknown, but changes contained in checkpoints are kept");
        } else if (losses.isEmpty()) {
            out.println("- of the objects that are known, none loses anything");
        }
    }

    private static boolean isWanted(Findings left, PrintWriter out) throws IOException {
        left.lost().forEach(each -> out.println("Nothing is left of the state of " + each + "."));
        left.missing().forEach(each -> out.println(each.file() + " is missing: " + each.text() + "."));
        return isAnswered(
                left.lost().isEmpty()
                        ? "Continue without it? Otherwise restore the files from a copy. [y/N] "
                        : "Reset to the initial state? Otherwise restore the files from a copy. [y/N] ",
                out);
    }

    private static boolean isWanted(PrintWriter out) throws IOException {
        return isAnswered("Repair it? [y/N] ", out);
    }

    private static boolean isAnswered(String question, PrintWriter out) throws IOException {
        out.print(question);
        out.flush();
        String answer = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset())).readLine();
        out.println();
        return answer != null && answer.strip().toLowerCase(Locale.ROOT).startsWith("y");
    }

    private static void print(Repair.Report report, PrintWriter out) {
        report.setAside().forEach(each -> out.println("set aside: " + each));
        Verification after = report.after();
        int count = after.snapshots().size();
        out.println((after.isDamaged() ? "Not all could be repaired: " : "Repaired: ") + "the journal ends at position "
                + after.last() + ", " + (count == 1 ? "1 checkpoint is" : count + " checkpoints are") + " intact.");
        after.flaws()
                .forEach(each ->
                        out.println("DAMAGED  " + each.file() + ", byte " + each.offset() + ": " + each.text()));
    }

    private static Map<String, Object> asMap(
            Verification found,
            Repair.@Nullable Plan plan,
            List<String> losses,
            Repair.@Nullable Report report,
            List<Identity> lost) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("before", FindingsReport.asMap(found));
        if (plan != null) {
            Map<String, Object> planned = new LinkedHashMap<>();
            planned.put("first", plan.first());
            planned.put("last", plan.last());
            planned.put("files", plan.files());
            planned.put("losses", losses);
            map.put("plan", planned);
        }
        if (report != null) {
            map.put("after", FindingsReport.asMap(report.after()));
            map.put("setAside", report.setAside());
        }
        map.put("lost", lost.stream().map(Identity::toString).toList());
        return map;
    }
}
