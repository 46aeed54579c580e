package dev.reknit.jdbc.evolution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.StateRecoveryException;
import dev.reknit.jdbc.evolution.Refactorings.Kind;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveOptions;
import dev.reknit.weaver.project.WovenProject;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** After each deployment of a refactored application, all data is there, or the start is refused with its remedy. */
@Tag("integration")
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class DeploymentsTest {
    private static final long SEED = Long.getLong("reknit.seed", 1);
    private static final int COUNT = Integer.getInteger("programs", Boolean.getBoolean("reknit.slow") ? 56 : 7);
    private static final Pattern ACCEPT = Pattern.compile("(?:acceptLoss = |\\G, )([\\w.]*\\w)");

    private static PostgresServer server;

    @TempDir
    Path root;

    enum Place {
        FOLDER,
        DATABASE,
        SHARED
    }

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @ParameterizedTest
    @EnumSource
    void refactorings_leaveNoDataBehind(Place place) throws Exception {
        for (int i = 0; i < COUNT; i++) {
            deployVersions(place, SEED + (long) place.ordinal() * COUNT + i);
        }
    }

    private void deployVersions(Place place, long seed) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        AtomicInteger ids = new AtomicInteger();
        Map<String, String> settings = settings(place, seed);
        Application current = Refactorings.first(random, ids);
        assertThat(deploy(current, settings)).isEqualTo(current.ids());
        for (int version = 2; version <= 5; version++) {
            Refactorings edits = new Refactorings(current, random, ids);
            edits.apply(Kind.values()[Math.floorMod(4 * seed + version, Kind.values().length)]);
            for (int more = random.nextInt(3); more > 0; more--) {
                edits.apply(Kind.values()[random.nextInt(Kind.values().length)]);
            }
            current = upgrade(current, edits, settings, "seed " + seed + ", version " + version + ", " + edits.kinds);
        }
    }

    /** Returns the version that has started. */
    private Application upgrade(Application before, Refactorings edits, Map<String, String> settings, String context)
            throws Exception {
        Application next = edits.edited;
        while (true) {
            try {
                Set<Integer> added = new HashSet<>(next.ids());
                added.removeAll(before.ids());
                assertThat(deploy(next, settings)).as(context).isEqualTo(added);
                // The manual asks for this line once a class or a workflow is gone. A removed field needs none.
                next.lost.removeIf(each -> each.matches(".*\\.f\\d+"));
                edits.removed.stream().filter(each -> each.contains(".")).forEach(next.lost::add);
                return next;
            } catch (StateRecoveryException refused) {
                String message = context + ": " + refused.getMessage();
                assertThat(edits.onlyAddsOrOnlyRemoves()).as(message).isFalse();
                assertThat(message).containsAnyOf("@FormerNames", "@Workflow(name", "@Checkpointed(store");
                if (next == edits.remedied) {
                    List<String> offered = ACCEPT.matcher(message)
                            .results()
                            .map(each -> each.group(1))
                            .toList();
                    assertThat(offered)
                            .as(message)
                            .allMatch(each -> edits.removed.contains(each)
                                    || edits.removed.contains(each.replaceAll(".*\\.", "")));
                    assertThat(next.lost.addAll(offered)).as(message).isTrue();
                }
                next = edits.remedied;
            }
        }
    }

    private Map<String, String> settings(Place place, long seed) {
        Map<String, String> settings = new HashMap<>();
        String url = place == Place.FOLDER ? "" : server.newSchemaUrl();
        for (String store : List.of("default", "other")) {
            String prefix = "reknit.store." + store + ".";
            settings.put(prefix + "segmentBytes", "65536");
            settings.putAll(
                    place == Place.FOLDER
                            ? Map.of(
                                    prefix + "folder",
                                    root.resolve(seed + store).toString())
                            : Map.of(
                                    prefix + "type",
                                    "jdbc",
                                    prefix + "url",
                                    url,
                                    prefix + "shared",
                                    "" + (place == Place.SHARED)));
        }
        return settings;
    }

    /** Starts and stops an application, and returns the ids of the fields and runs that it did not find. */
    @SuppressWarnings("unchecked")
    private Set<Integer> deploy(Application application, Map<String, String> settings) throws Exception {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.configuration().set(settings);
        for (String store : List.of("default", "other")) {
            environment
                    .configuration()
                    .set("reknit.store." + store + ".acceptLoss", String.join(", ", application.lost));
        }
        Set<Integer> missing = ConcurrentHashMap.newKeySet();
        try (URLClassLoader loader = build(application.source());
                Environment.Binding _ = environment.bind();
                LeaseRegistry _ = LeaseRegistry.of(environment);
                Stores _ = Stores.of(environment)) {
            Object app = loader.loadClass("com.acme.App").getConstructor().newInstance();
            ((Consumer<Consumer<Integer>>) app).accept(missing::add);
        }
        return missing;
    }

    private URLClassLoader build(String source) throws IOException {
        Path folder = Files.createTempDirectory(root, "build");
        Path classes = folder.resolve("classes");
        String classPath = System.getProperty("java.class.path");
        String file = Files.writeString(folder.resolve("App.java"), source).toString();
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", classPath, "-d", classes.toString(), file))
                .as(source)
                .isZero();
        SortedMap<String, byte[]> compiled = new TreeMap<>();
        try (Stream<Path> files = Files.list(classes.resolve("com/acme"))) {
            for (Path each : files.toList()) {
                compiled.put("com/acme/" + each.getFileName(), Files.readAllBytes(each));
            }
        }
        List<Path> libraries =
                Stream.of(classPath.split(File.pathSeparator, -1)).map(Path::of).toList();
        WeaveOptions options = new WeaveOptions(List.of(), List.of(), List.of(), true, true, false);
        WovenProject woven =
                ProjectWeaver.weave(compiled, new ProjectInputs(folder, classes, libraries, List.of(), true, options));
        assertThat(woven.report().problems(Problem.Severity.ERROR)).isEmpty();
        for (Map.Entry<String, byte[]> each : woven.rewritten().entrySet()) {
            Files.write(classes.resolve(each.getKey()), each.getValue());
        }
        return new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
    }
}
