package dev.reknit.libraries.threads;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.threads.Application.Setup;
import dev.reknit.libraries.threads.Cell.Outcome;
import dev.reknit.libraries.threads.Cell.Verdict;
import dev.reknit.libraries.threads.Shape.Other;
import dev.reknit.libraries.threads.Shape.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A call that has returned keeps its change, whatever fails on another thread. Where a rollback cannot separate the two
 * writes, it keeps the data and says so.
 *
 * <p>A seeded sample of the shapes runs, and all of them with {@code reknit.slow}. The property
 * {@code reknit.cells} selects cells by a regular expression instead.
 */
@Tag("integration")
class InterleavingsTest {
    private static final String MAIN = "org.library.Interleavings";
    private static final Pattern FILTER = Pattern.compile(System.getProperty("reknit.cells", ""));
    private static final boolean IS_SAMPLE =
            !Application.SLOW && FILTER.pattern().isEmpty();
    private static final Set<String> refused = new HashSet<>();

    private static Application application;
    private static List<Cell> cells;

    private record Result(Verdict verdict, Cell cell, Outcome outcome, boolean afterCrash) {
        String line() {
            return verdict + " " + cell.name() + " " + outcome + (afterCrash ? " after the crash" : "");
        }
    }

    @BeforeAll
    static void build(@TempDir Path folder) throws IOException {
        List<Shape> shapes = IS_SAMPLE ? sample() : Shape.all();
        cells = shapes.stream()
                .flatMap(each -> Cell.of(each).stream())
                .filter(each -> FILTER.matcher(each.name()).find())
                .toList();
        assertThat(cells).isNotEmpty();
        application = new Application(folder, "matrix");
        for (Shape each : cells.stream().map(Cell::shape).distinct().toList()) {
            each.addTo(application);
        }
        refused.addAll(application.buildAndListRefused());
    }

    private static List<Shape> sample() {
        long seed = Long.getLong("reknit.seed", 1);
        System.out.println("reknit.seed=" + seed);
        List<Shape> shapes = new ArrayList<>(Shape.all());
        Collections.shuffle(shapes, new Random(seed));
        Set<String> taken = new HashSet<>();
        return shapes.stream().filter(each -> taken.add(stratum(each))).toList();
    }

    /** The sample has one shape of each stratum. Most conflicts arise in checkpointed calls. */
    private static String stratum(Shape shape) {
        if (shape.call() != Shape.Call.CHECKPOINTED) {
            return shape.place() + " " + shape.call() + " " + shape.other();
        }
        return shape.place() + " " + shape.kind() + " " + (shape.kind().isPrimitive() ? shape.other() : "");
    }

    private static boolean runsIn(Setup setup, Shape shape) {
        boolean isSampled = !IS_SAMPLE || shape.name().hashCode() % 4 == 0;
        return switch (setup) {
            case PLUGIN, AGENT -> true;
            case VIRTUAL_THREADS -> isSampled;
            case SHARED_STORE -> isSampled && shape.isDurable();
        };
    }

    @Test
    void classWhoseWritersTakeTurns_isNotRefused() {
        assertThat(cells.stream().map(Cell::shape).distinct())
                .filteredOn(each -> each.place() == Place.OWN && isRefused(each))
                .noneMatch(each -> each.other() == Other.SYNCHRONIZED || each.other() == Other.ANNOTATED);
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept({1, 4})
    void writeOfAnotherThread_staysOrIsReported(Setup setup) throws Exception {
        List<Cell> selected = cells.stream()
                .filter(each -> runsIn(setup, each.shape()) && !isRefused(each.shape()))
                .toList();
        Path directory = application.directory(setup);
        Files.write(
                directory.resolve("cells.txt"),
                selected.stream().map(Cell::instruction).toList());

        List<String> live = application.run(setup, MAIN, "run");
        List<String> recovered = application.run(setup, MAIN, "recover");

        assertThat(live).hasSameSizeAs(selected).hasSameSizeAs(recovered);
        List<Result> results = new ArrayList<>();
        for (int i = 0; i < selected.size(); i++) {
            results.add(judge(selected.get(i), Outcome.parse(live.get(i)), recovered.get(i)));
        }
        Files.write(
                directory.resolve("results.txt"),
                results.stream().map(Result::line).toList());
        System.out.println(setup + ": " + results.size() + " cells "
                + results.stream().collect(groupingBy(Result::verdict, TreeMap::new, counting())));
        List<Result> bad =
                results.stream().filter(each -> !each.verdict().isAccepted).toList();
        assertThat(bad)
                .withFailMessage(
                        () -> summary(bad) + "\nFor example: " + bad.get(0).line())
                .isEmpty();
    }

    private static Result judge(Cell cell, Outcome live, String recovered) {
        Result result = new Result(cell.judge(live), cell, live, false);
        if (!cell.shape().isDurable()) {
            return result;
        }
        Outcome saved = live.recoveredAs(recovered);
        Verdict verdict = cell.judge(saved);
        if (verdict.isAccepted && !saved.equals(live)) {
            verdict = Verdict.SILENTLY_WRONG; // No report says that the store differs from the memory.
        }
        return verdict.compareTo(result.verdict()) > 0 ? new Result(verdict, cell, saved, true) : result;
    }

    private static boolean isRefused(Shape shape) {
        return refused.contains(shape.caller()) || refused.contains(shape.holder());
    }

    /** Returns a line for each verdict, place and use, with the values that the other dimensions take in it. */
    private static String summary(List<Result> results) {
        Map<String, List<Cell>> groups = new TreeMap<>();
        for (Result each : results) {
            String group = each.verdict() + " " + each.cell().shape().place() + " "
                    + each.cell().use() + (each.afterCrash() ? " after the crash" : "");
            groups.computeIfAbsent(group, any -> new ArrayList<>()).add(each.cell());
        }
        List<String> lines = new ArrayList<>();
        groups.forEach((name, group) -> lines.add(String.join(
                " | ",
                name + ": " + group.size(),
                values(group, Cell::order),
                values(group, each -> each.shape().call()),
                values(group, each -> each.shape().other()),
                values(group, each -> each.shape().access()),
                values(group, each -> each.shape().kind()))));
        return String.join("\n", lines);
    }

    private static String values(List<Cell> group, Function<Cell, Enum<?>> dimension) {
        return group.stream()
                .map(each -> dimension.apply(each).name())
                .distinct()
                .sorted()
                .collect(joining(" "));
    }
}
