package dev.reknit.cli.command;

import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.render.FindingsReport;
import dev.reknit.cli.repair.GoodCopies;
import dev.reknit.cli.repair.RepairPlan;
import dev.reknit.cli.repair.StoreRepair;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.internal.StagedFolder;
import dev.reknit.runtime.view.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.Charset;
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
            "Repairs a damaged store. Prints its plan, and asks for confirmation.",
            "With --from, it restores the last good copy and continues it with the store's own journal."
                    + " Without, it keeps all intact data, and names the losses. Exits with 1 if data is lost.",
            "Replaced files stay in the folder as *.damaged. The store must not be in use, and an encrypted one"
                    + " needs its keys.",
            "In a backup repository, damaged chunks are quarantined, so that the next backup stores them again."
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
            description = "A repository with backups of the store, or the site that it is shipped to.")
    private @Nullable BackupTarget backups;

    @Option(
            names = "--discard-older",
            description = "Discards the objects of a lost part of a pack, instead of keeping their older states.")
    private boolean discardsOlder;

    @Option(names = "--keep-older", description = "The default; the opposite of --discard-older.")
    private boolean keepsOlder;

    @Option(names = "--json", description = "Prints one JSON object; never prompts, and changes nothing without --yes.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        StoreLocation place = arguments.place();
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
    int repairStore(Folder folder) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        if (StagedFolder.isInterrupted(folder)) {
            return finishInterrupted(folder, out);
        }
        Findings before = Findings.of(folder, arguments.keys());
        Map<String, Object> facts = new LinkedHashMap<>(Map.of("before", FindingsReport.asMap(before)));
        facts.put("lost", List.of());
        if (!json) {
            FindingsReport.print(before, arguments.place(), backups != null, out);
        }
        int code = before.isDamaged() ? repairDamaged(folder, facts, out) : before.exitCode();
        if (json) {
            out.println(Json.of(facts));
        }
        return code;
    }

    private int repairDamaged(Folder folder, Map<String, Object> facts, PrintWriter out) throws IOException {
        try (GoodCopies copies = GoodCopies.open(backups, folder, arguments.keys())) {
            StoreRepair repair = new StoreRepair(folder, copies, arguments.keys(), discardsOlder && !keepsOlder);
            RepairPlan plan = yes ? repair.stage(folder) : repair.preview();
            facts.put("plan", plan.asMap());
            facts.put("lost", plan.lost().stream().map(Identity::toString).toList());
            if (!json) {
                plan.print(backups, out);
            }
            if (!yes && (json || !isAnswered("Repair it? [y/N] ", out))) {
                return ExitCode.FOUND;
            }
            plan = yes ? plan : repair.stage(folder);
            List<String> setAside = plan.staged().commit();
            facts.put("after", FindingsReport.asMap(plan.after()));
            facts.put("setAside", setAside);
            if (!json) {
                printResult(plan, setAside, out);
            }
            return plan.isLossless() ? 0 : ExitCode.FOUND;
        }
    }

    private static void printResult(RepairPlan plan, List<String> setAside, PrintWriter out) {
        setAside.forEach(each -> out.println("set aside: " + each));
        String result = plan.after().isDamaged()
                ? "Not all could be repaired"
                : plan.isLossless() ? "Repaired without loss" : "Repaired, with the losses above";
        out.println(result + ": " + FindingsReport.summary(plan.after().verification()) + ".");
        plan.after().damage().forEach(each -> out.println("DAMAGED  " + each));
    }

    /** Completes an interrupted repair. Its plan no longer exists, so its losses are unknown and the exit code is 1. */
    private int finishInterrupted(Folder folder, PrintWriter out) throws IOException {
        if (!json) {
            out.println("An earlier repair was interrupted. The store does not open until it is finished.");
        }
        boolean finishes = yes || (!json && isAnswered("Finish it? [y/N] ", out));
        if (finishes) {
            StagedFolder.finishInterrupted(folder);
        }
        if (json) {
            out.println(Json.of(Map.of("interrupted", true, "finished", finishes)));
        } else if (finishes) {
            out.println("Finished, with any losses that its plan has named.");
        }
        return ExitCode.FOUND;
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

    private static boolean isAnswered(String question, PrintWriter out) throws IOException {
        out.print(question);
        out.flush();
        String answer = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset())).readLine();
        out.println();
        return answer != null && answer.strip().toLowerCase(Locale.ROOT).startsWith("y");
    }
}
