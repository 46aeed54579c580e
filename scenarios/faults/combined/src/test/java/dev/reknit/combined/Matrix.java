package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.combined.Combination.Kind;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problem.Severity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Builds combinations in one batch, runs them, and gives each a verdict. The verdicts and all outcomes are written to
 * a file under {@code target}, by which two builds can be compared.
 */
final class Matrix {
    /** The warnings that say that a state annotation does not cover a method. */
    private static final Set<String> WARNINGS = Set.of("ANNOTATION_NOT_APPLIED", "METHOD_DEFERS_WORK");

    private enum Verdict {
        MEETS_THE_STANDARD,
        REJECTED,
        WARNED,
        SILENTLY_WRONG
    }

    private final Map<Verdict, Integer> counts = new EnumMap<>(Verdict.class);
    private final List<String> report = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();

    private Matrix() {}

    /** Returns all combinations under {@code -Pslow}, and otherwise a random one for each value of a function. */
    static List<Combination> sample(List<Combination> all, Function<Combination, Object> stratum) {
        if (Boolean.getBoolean("reknit.slow")) {
            return all;
        }
        long seed = Long.getLong("reknit.seed", System.nanoTime());
        System.out.println("reknit.seed = " + seed);
        List<Combination> sample = new ArrayList<>(all);
        Collections.shuffle(sample, new Random(seed));
        Set<Object> seen = new HashSet<>();
        return sample.stream().filter(each -> seen.add(stratum.apply(each))).toList();
    }

    /** Asserts that no combination is silently wrong, and that none which meets the standard gets a warning. */
    static void check(String name, List<Combination> combinations, Place place, Path folder) throws Exception {
        Files.createDirectory(folder.resolve("files"));
        Map<String, String> sources = new HashMap<>(Map.of("Pool", Source.POOL));
        combinations.forEach(each -> sources.put(each.className(), Source.of(each, folder)));
        Matrix matrix = new Matrix();
        try (Batch batch = Batch.of(sources, folder)) {
            place.start(batch.loader());
            Set<String> rejected = classes(batch.problems(Severity.ERROR));
            Set<String> warned = classes(batch.problems(Severity.WARNING).stream()
                    .filter(each -> each.member().startsWith("call(") && WARNINGS.contains(String.valueOf(each.code())))
                    .toList());
            for (Combination each : combinations) {
                String type = Source.PACKAGE + "." + each.className();
                if (rejected.contains(type)) {
                    matrix.add(each, Verdict.REJECTED);
                } else if (each.kind() == Kind.STAGE || each.kind() == Kind.SUSPEND) {
                    // No scope spans a stage or a suspension, so these cannot meet the standard.
                    matrix.add(each, warned.contains(type) ? Verdict.WARNED : Verdict.SILENTLY_WRONG);
                } else {
                    Path own = Files.createDirectory(folder.resolve(each.className()));
                    matrix.add(each, Experiment.run(each, batch, place, own), warned.contains(type), place);
                }
            }
        }
        System.out.println(name + ": " + matrix.counts);
        Files.write(Files.createDirectories(Path.of("target")).resolve(name + ".txt"), matrix.report);
        assertThat(matrix.faults).isEmpty();
        assertThat(matrix.counts).containsKey(Verdict.MEETS_THE_STANDARD);
    }

    private static Set<String> classes(List<Problem> problems) {
        return problems.stream().map(Problem::className).collect(Collectors.toSet());
    }

    private void add(Combination combination, Experiment experiment, boolean isWarned, Place place) {
        boolean holds = experiment.violations.isEmpty();
        add(combination, isWarned ? Verdict.WARNED : holds ? Verdict.MEETS_THE_STANDARD : Verdict.SILENTLY_WRONG);
        experiment.outcomes.forEach(each -> report.add("  " + each));
        experiment.violations.forEach(each -> report.add("  violation: " + each));
        // The build does not know the store, and a shared one commits an uncovered write with the next call.
        if (isWarned == holds && !(holds && place.isShared())) {
            faults.add(combination + ": " + (holds ? "needless warning" : experiment.violations.get(0)));
        }
    }

    private void add(Combination combination, Verdict verdict) {
        counts.merge(verdict, 1, Integer::sum);
        report.add(combination + ": " + verdict);
        if (verdict == Verdict.SILENTLY_WRONG) {
            faults.add(combination + ": " + verdict);
        }
    }
}
