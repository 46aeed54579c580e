package dev.reknit.programs;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.programs.Told.Outcome;
import java.io.BufferedReader;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * Runs one program in processes that are killed, and compares it with its in-memory model. Each process uses another
 * Java version or weaving mode than the previous one.
 */
final class KilledTrial {
    private final Plan plan;
    private final Path folder;
    private final Random random;
    private final Twin twin;

    /** Selects the next process: every third pair is woven by the agent. */
    private int number;

    private final String program;

    private KilledTrial(Classes plain, Plan plan, Path folder, long seed) {
        this.program = plain.program;
        this.plan = plan;
        this.folder = folder;
        random = new Random(seed);
        number = random.nextInt(6);
        twin = new Twin(plain, plan.objects());
    }

    /** Runs the program in an empty folder; throws {@link AssertionError} if a guarantee is violated. */
    static void run(Plan plan, Path folder, long seed) throws Throwable {
        run(Version.OF_THIS_BUILD.plain(), plan, folder, seed);
    }

    static void run(Classes plain, Plan plan, Path folder, long seed) throws Throwable {
        KilledTrial trial = new KilledTrial(plain, plan, folder, seed);
        try {
            for (Leg each : plan.legs()) {
                trial.run(each);
            }
            trial.run(new Leg(List.of(), Leg.End.CLEANLY, 0, 0, 0));
        } catch (Twin.HalfDone right) {
            // The model cannot continue from here.
        }
    }

    private void run(Leg leg) throws Throwable {
        int most =
                leg.end() == Leg.End.KILLED ? 1 + random.nextInt(2 * leg.steps().size() + 2) : Integer.MAX_VALUE;
        ProcessBuilder builder = builder(leg);
        List<String> command = builder.command();
        Process process = builder.redirectErrorStream(true).start();
        List<String> lines = new ArrayList<>();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            int left = most;
            boolean isReady = false;
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(line);
                isReady |= line.equals("ready");
                if (isReady && --left == 0 || line.equals("over") && leg.end() == Leg.End.KILLED) {
                    process.toHandle().destroyForcibly(); // Keeps the output readable.
                }
            }
        } finally {
            int unused = process.destroyForcibly().waitFor();
        }
        try {
            check(lines, leg.end() == Leg.End.CLEANLY && process.exitValue() == 0);
        } catch (AssertionError wrong) {
            throw new AssertionError(
                    wrong.getMessage() + "\n" + String.join(" ", command) + "\n" + String.join("\n", lines), wrong);
        }
    }

    private void check(List<String> lines, boolean isSaved) throws Throwable {
        Map<Integer, String> found = states(lines, "found ");
        if (!lines.contains("ready")) {
            throw new AssertionError("It did not start");
        }
        twin.restart(found);
        twin.follow(told(lines));
        if (lines.contains("over")) {
            states(lines, "left ").forEach((object, state) -> {
                if (!state.equals(twin.state(object))) {
                    throw new AssertionError("Right would be " + twin.state(object));
                }
            });
        }
        if (isSaved) {
            twin.save();
        }
    }

    private static Map<Integer, String> states(List<String> lines, String word) {
        Map<Integer, String> states = new HashMap<>();
        lines.stream().filter(each -> each.startsWith(word)).forEach(each -> {
            String[] parts = each.split(" ", 3);
            states.put(Integer.valueOf(parts[1]), parts[2]);
        });
        return states;
    }

    /** The last line may be cut off. */
    private static List<Told> told(List<String> lines) {
        List<Told> told = new ArrayList<>();
        List<Step> begun = new ArrayList<>();
        for (String each : lines) {
            String[] words = each.split(" ");
            if (each.startsWith("broken ")) {
                throw new AssertionError("A step threw");
            } else if (each.startsWith("begun ") && words[1].split(",").length == 5) {
                begun.add(Step.parse(words[1]));
            } else if (each.matches("ended .* (RETURNED|REFUSED)")) {
                Step step = Step.parse(words[1]);
                begun.remove(step);
                told.add(new Told(step, Outcome.valueOf(words[2])));
            }
        }
        begun.forEach(each -> told.add(new Told(each, Outcome.UNKNOWN)));
        return told;
    }

    private ProcessBuilder builder(Leg leg) {
        boolean byAgent = number % 6 >= 4;
        number++;
        ChildJvm jvm = ChildJvm.java()
                .options(
                        "-Dreknit.store.default.folder=" + folder.resolve("store"),
                        "-Dreknit.store.default.segmentBytes=65536");
        if (byAgent) {
            jvm.options("-javaagent:" + System.getProperty("reknit.programs.agent"));
        }
        String classes = System.getProperty(byAgent ? "reknit.programs.plain" : "reknit.programs.woven");
        String classPath = classes + File.pathSeparator + System.getProperty("java.class.path");
        return jvm.classPath(classPath)
                .main(
                        Child.class,
                        plan.objects().stream().map(String::valueOf).collect(Collectors.joining(",")),
                        leg.steps().stream().map(Step::toString).collect(Collectors.joining(";")),
                        leg.end().name(),
                        program);
    }
}
