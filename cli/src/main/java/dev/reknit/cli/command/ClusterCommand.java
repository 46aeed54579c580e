package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.process.LiveProcess;
import dev.reknit.cli.process.Members;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.store.ClusterMXBean;
import dev.reknit.runtime.store.MemberStatus;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit cluster PID [ACTION]}. */
@Command(
        name = "cluster",
        mixinStandardHelpOptions = true,
        description = {
            "Shows the members of a cluster with their roles, terms and lag, or changes them, through a member on this machine.",
            "Without an action, exits with 1 if a voting member needs attention. The actions health and ready exit with 1 unless this member applies entries, or has caught up."
        })
public final class ClusterCommand implements Callable<Integer> {
    private static final String ACTIONS =
            "health, ready, add NAME=HOST:PORT, remove NAME, lead NAME, skip ENTRY, backup";

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "PID", description = "The process id of a member.")
    private long pid;

    @Parameters(index = "1..*", paramLabel = "ACTION", description = ACTIONS + ".")
    private List<String> words = new ArrayList<>();

    @Option(
            names = "--store",
            paramLabel = "NAME",
            description = "The store, if the process is a member of several clusters.")
    private @Nullable String store;

    @Option(names = "--json", description = "One JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        boolean probes = words.equals(List.of("health")) || words.equals(List.of("ready"));
        Consumer<ClusterMXBean> action = words.isEmpty() || probes ? _ -> {} : action();
        try (LiveProcess process = LiveProcess.of(pid)) {
            ClusterMXBean cluster = choose(process.proxies("Cluster", ClusterMXBean.class));
            if (probes) {
                return probe(cluster);
            }
            action.accept(cluster);
            List<MemberStatus> members = cluster.getMembers();
            print(members, spec.commandLine().getOut());
            return !words.isEmpty() || members.stream().allMatch(Members::isHealthy) ? 0 : ExitCode.FOUND;
        } catch (IllegalStateException | IllegalArgumentException refused) {
            throw new CannotException(refused.getMessage() + ".");
        }
    }

    private int probe(ClusterMXBean cluster) {
        String quality = words.contains("ready") ? "ready" : "healthy";
        boolean holds = words.contains("ready") ? cluster.isReady() : cluster.isHealthy();
        String problem = holds ? "" : cluster.getProblem();
        String text = holds ? quality : "not " + quality + ": " + Texts.plain(problem);
        spec.commandLine().getOut().println(json ? Json.of(Map.of(quality, holds, "problem", problem)) : text);
        return holds ? 0 : ExitCode.FOUND;
    }

    private Consumer<ClusterMXBean> action() {
        String verb = words.size() == 2 ? words.get(0) : "";
        String what = words.getLast();
        int equals = what.indexOf('=');
        if (verb.equals("add") && equals > 0) {
            return cluster -> cluster.add(what.substring(0, equals), what.substring(equals + 1));
        } else if (verb.equals("remove")) {
            return cluster -> cluster.remove(what);
        } else if (words.equals(List.of("backup"))) {
            return cluster -> spec.commandLine().getErr().println("Backup " + cluster.backUp() + " is complete.");
        } else if (verb.equals("lead")) {
            return cluster -> cluster.lead(what);
        } else if (verb.equals("skip") && what.matches("\\d{1,18}")) {
            return cluster -> cluster.skip(Long.parseLong(what));
        }
        throw new ParameterException(
                spec.commandLine(), "\"" + String.join(" ", words) + "\" is not an action; allowed: " + ACTIONS);
    }

    private ClusterMXBean choose(Map<String, ClusterMXBean> all) {
        if (all.isEmpty()) {
            throw new CannotException("Process " + pid + " is not a cluster member, or has not opened its store yet.");
        }
        ClusterMXBean chosen =
                store == null && all.size() == 1 ? all.values().iterator().next() : all.get(store == null ? "" : store);
        if (chosen == null) {
            throw new CannotException(
                    "Select a cluster of process " + pid + " with --store: " + String.join(", ", all.keySet()) + ".");
        }
        return chosen;
    }

    private void print(List<MemberStatus> members, PrintWriter out) {
        if (json) {
            out.println(Json.of(Map.of("members", members)));
            return;
        }
        Table table = new Table("MEMBER", "ADDRESS", "ROLE", ">TERM", ">APPLIED", ">LAG");
        for (MemberStatus each : members) {
            table.add(
                    Texts.plain(each.name()),
                    each.address(),
                    each.role().name().toLowerCase(Locale.ROOT),
                    number(each.term()),
                    number(each.applied()),
                    number(each.lag()));
        }
        table.print(out);
        members.stream()
                .filter(each -> !each.problem().isEmpty())
                .forEach(each -> out.println(Texts.plain(each.name() + ": " + each.problem())));
    }

    private static String number(long value) {
        return value < 0 ? "-" : Long.toString(value);
    }
}
