package dev.reknit.libraries.threads;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.RefusedCallException;
import dev.reknit.libraries.threads.Application.Setup;
import dev.reknit.libraries.threads.Cell.Outcome;
import dev.reknit.libraries.threads.Cell.Verdict;
import dev.reknit.libraries.threads.Shape.Access;
import dev.reknit.libraries.threads.Shape.Call;
import dev.reknit.libraries.threads.Shape.Other;
import dev.reknit.libraries.threads.Shape.Place;
import dev.reknit.libraries.threads.Shape.Use;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The matrix of {@link InterleavingsTest} for the classes that may truthfully declare {@code @OwnsState}: alone, nested
 * in both directions, and under a savepoint. A seeded sample runs, and all shapes with {@code reknit.slow}.
 */
@Tag("integration")
class OwnedInterleavingsTest {
    private static final String MAIN = "org.library.Interleavings";
    private static final int PER_STRATUM = Integer.getInteger("reknit.owned.shapes", Application.SLOW ? 1_000 : 2);

    /** The call rolls back to a savepoint and commits, and a plain method then fails. */
    private static final String COMMITTING = """
            public void fail$2() { save$2(); Savepoint.rethrow(); }
            @Atomic public $1void save$2() {
                Savepoint.set();
                try { $3 } catch (RuntimeException failure) { Savepoint.rollBack(failure); }
            }""";

    /** A durable class has no plain methods, so its call fails after the rollback to the savepoint. */
    private static final String FAILING = """
            @Atomic public $1void fail$2() {
                Savepoint.set();
                try { $3 } catch (RuntimeException failure) { Savepoint.rollBack(failure); }
                Savepoint.rethrow();
            }""";

    private static Application application;
    private static List<Variant> variants;

    /** The classes that have the declaration. */
    private enum Declared {
        CALLER,
        HOLDER,
        BOTH
    }

    private record Variant(Shape shape, Declared declared, boolean hasSavepoint) {
        /** A holder owns its state only if its other writer is annotated too. A bean belongs to its callers. */
        boolean isTruthful() {
            boolean isExclusive = shape.other() == Other.ANNOTATED;
            return !shape.isBean()
                    && (shape.place() == Place.OWN
                            ? declared == Declared.CALLER && isExclusive
                            : declared == Declared.CALLER || isExclusive)
                    && (!hasSavepoint || shape.call() == Call.ATOMIC || shape.call() == Call.DURABLE_ATOMIC);
        }

        String stratum() {
            return shape.place() + " " + declared + " " + hasSavepoint;
        }

        /** A savepoint cannot report a conflict, so no plain method writes beside a write under it. */
        List<Cell> cells() {
            return Cell.of(shape).stream()
                    .filter(each -> !hasSavepoint
                            || shape.other().isAnnotated()
                            || !each.use().writes())
                    .toList();
        }

        /**
         * The agent does not track a package-private field. So a commit cannot tell who has changed that field in a
         * durable holder which the call has not locked, and refuses the call.
         */
        boolean isRefused(Cell cell, Setup setup) {
            return setup == Setup.AGENT
                    && hasSavepoint
                    && shape.call() == Call.ATOMIC
                    && shape.access() == Access.PACKAGE
                    && shape.place() == Place.DURABLE_SERVICE
                    && cell.use() == Use.NONE;
        }

        String rename(String text) {
            return text.replace(shape.name(), shape.name() + "__" + declared + (hasSavepoint ? "__SAVEPOINT" : ""));
        }

        /** Adds the classes of the shape, as rewritten from the sources in a scratch application. */
        void addTo(Application target, Application scratch, Path sources) throws IOException {
            shape.addTo(scratch);
            String caller = source(sources, shape.name(), declared != Declared.HOLDER);
            if (hasSavepoint) {
                caller = caller.replaceAll(
                        "@Atomic public (synchronized )?void fail(\\w+)\\(\\) \\{(.*)}",
                        shape.call() == Call.ATOMIC ? COMMITTING : FAILING);
                assertThat(caller).contains("Savepoint.set");
            }
            target.add("com.acme", rename(shape.name()), caller);
            if (shape.place() != Place.OWN) {
                String name = shape.name() + "_Holder";
                target.add("com.acme", rename(name), source(sources, name, declared != Declared.CALLER));
            }
        }

        private String source(Path sources, String name, boolean isDeclared) throws IOException {
            String text =
                    rename(Files.readString(sources.resolve(name + ".java")).replace("package com.acme;", ""));
            return isDeclared ? text.replace("public class", "@OwnsState public class") : text;
        }
    }

    @BeforeAll
    static void build(@TempDir Path folder, @TempDir Path scratchFolder) throws IOException {
        long seed = Long.getLong("reknit.seed", 1);
        System.out.println("reknit.seed=" + seed);
        List<Variant> all = new ArrayList<>();
        for (Shape shape : Shape.all()) {
            for (Declared declared : Declared.values()) {
                all.add(new Variant(shape, declared, false));
                all.add(new Variant(shape, declared, true));
            }
        }
        Collections.shuffle(all, new Random(seed));
        variants = all.stream().filter(Variant::isTruthful).collect(groupingBy(Variant::stratum)).values().stream()
                .flatMap(each -> each.stream().limit(PER_STRATUM))
                .toList();
        application = new Application(folder, "matrix", "savepoints");
        Application scratch = new Application(scratchFolder);
        for (Variant each : variants) {
            each.addTo(application, scratch, scratchFolder.resolve("sources"));
        }
        Set<String> refused = application.buildAndListRefused();
        variants = variants.stream()
                .filter(each -> !refused.contains(each.rename(each.shape.caller())))
                .filter(each -> !refused.contains(each.rename(each.shape.holder())))
                .toList();
        assertThat(variants).isNotEmpty();
    }

    static List<Setup> setups() {
        return Application.SLOW ? List.of(Setup.PLUGIN, Setup.AGENT, Setup.SHARED_STORE) : List.of(Setup.PLUGIN);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void writeOfAnotherThread_staysOrIsReported(Setup setup) throws Exception {
        List<Variant> selected = variants.stream()
                .filter(each -> setup != Setup.SHARED_STORE || each.shape.isDurable())
                .toList();
        List<String> instructions = selected.stream()
                .flatMap(each -> each.cells().stream().map(cell -> each.rename(cell.instruction())))
                .toList();
        Files.write(application.directory(setup).resolve("cells.txt"), instructions);

        List<String> live = application.run(setup, MAIN, "run");
        List<String> recovered = application.run(setup, MAIN, "recover");

        assertThat(live).hasSameSizeAs(instructions).hasSameSizeAs(recovered);
        List<Verdict> verdicts = new ArrayList<>();
        List<String> bad = new ArrayList<>();
        for (Variant variant : selected) {
            for (Cell cell : variant.cells()) {
                Outcome outcome = Outcome.parse(live.get(verdicts.size()));
                if (variant.isRefused(cell, setup)) {
                    assertThat(outcome.error()).startsWith(RefusedCallException.class.getName());
                    outcome = new Outcome(
                            outcome.first(),
                            outcome.second(),
                            outcome.version(),
                            outcome.suppressed(),
                            outcome.event(),
                            "");
                }
                Outcome saved =
                        variant.shape.isDurable() ? outcome.recoveredAs(recovered.get(verdicts.size())) : outcome;
                Verdict verdict = saved.equals(outcome) ? cell.judge(outcome) : Verdict.SILENTLY_WRONG;
                verdicts.add(verdict);
                if (!verdict.isAccepted) {
                    bad.add(verdict + " " + variant.rename(cell.name()) + " " + outcome + " saved as " + saved);
                }
            }
        }
        System.out.println(setup + ": " + verdicts.size() + " cells "
                + verdicts.stream().collect(groupingBy(each -> each, TreeMap::new, counting())));
        assertThat(bad).isEmpty();
    }
}
