package dev.reknit.programs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.StateRecoveryException;
import dev.reknit.programs.Refactoring.Kind;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.SavedStore;
import dev.reknit.testkit.crash.SimulatedDisk;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveOptions;
import dev.reknit.weaver.project.WovenProject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.ClassReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Refactors a random program at random, and compares the check of its store with a real recovery. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class RefactoringsTest {
    private static final int COUNT = Integer.getInteger("programs", Boolean.getBoolean("reknit.slow") ? 200 : 16);
    private static final Path PLAIN = Path.of(System.getProperty("reknit.programs.plain"));
    private static final Pattern LOST_BANK = Pattern.compile("unclaimed:\\S+Bank \\(1 object, such as \\S+ \"(\\w+)");

    @TempDir
    Path temporary;

    /**
     * The result of a real recovery.
     *
     * @param state null if it was rejected
     * @param codes the codes of its events
     */
    private record Recovered(List<String> state, Set<String> codes) {}

    @Test
    void check_agreesWithRecovery() throws InterruptedException {
        Set<Boolean> verdicts = ConcurrentHashMap.newKeySet();
        Seeds.forEach(COUNT, seed -> verdicts.add(compare(seed)));

        assertThat(verdicts).contains(true, false);
    }

    /** Asserts that the check and a recovery agree on one refactoring, and returns whether the check has passed. */
    private boolean compare(long seed) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        Kind kind = Kind.values()[Math.floorMod(seed, Kind.values().length)];
        boolean logsCalls = kind == Kind.RENAME_METHOD || (kind.name().startsWith("RENAME") && random.nextInt(4) == 0);
        Version version = logsCalls ? Version.LOGGING_CALLS : Version.OF_THIS_BUILD;
        Map<String, byte[]> store = write(version, random);
        SortedMap<String, byte[]> files = plainFiles();
        String stored = store.values().stream()
                .map(each -> new String(each, ISO_8859_1))
                .toList()
                .toString();
        List<Class<?>> used = load(version.plain(), files.keySet())
                .filter(each -> stored.contains(each.getName()))
                .toList();
        Refactoring edit = Refactoring.of(kind, used, random);
        if (edit == null) {
            // Nothing can be refactored in this way. Tries another seed that selects the same kind.
            return compare(seed + Kind.values().length * 1_000_003L);
        }
        Path folder = Files.createTempDirectory(temporary, "build");
        SortedMap<String, byte[]> edited = weave(files, edit, folder);
        Classes woven = Classes.in(folder.resolve("classes"));
        Classes build = logsCalls ? woven.replacing("reknit$effects", "reknit$ignored") : woven;

        String report;
        try {
            report = SavedStore.in(save(store, folder.resolve("store")))
                    .assertRecoverableBy(load(build, edited.keySet())
                            .filter(each -> each.isAnnotationPresent(Checkpointed.class))
                            .toArray(Class<?>[]::new));
        } catch (AssertionError failed) {
            report = failed.getMessage();
        }
        Recovered before = recover(version.woven(), store);
        Recovered after = recover(build, store);

        String context = "-Dreknit.seed=" + seed + ", " + edit + ", " + after.codes + "\n"
                + report.replaceAll("(?m)^note.*\n( .*\n)*", "");
        assertAgrees(report, version, before, after, edit, context);
        return !report.contains("FAIL");
    }

    private static void assertAgrees(
            String report, Version version, Recovered before, Recovered after, Refactoring edit, String context) {
        assertThat(before.state).as(context).isNotNull();
        if (after.codes.toString().contains("unlike the original call")) {
            // The check runs no pending call. It must report the lost value that makes the replay throw.
            assertThat(report).as(context).containsAnyOf("FAIL  unread:", "FAIL  unset:");
            return;
        }
        if (after.codes.toString().contains("another value than the saved one")) {
            // The check runs no constructor. Only a field that has become final may have changed since its
            // construction.
            assertThat(edit.kind()).as(context).isEqualTo(Kind.MAKE_FINAL);
            return;
        }
        if (after.codes.toString().contains("The added field")) {
            assertThat(report).as(context).contains("FAIL  unset:");
            return;
        }
        if (Stream.of("is new to store", "does not apply to a @Key").anyMatch(after.codes.toString()::contains)) {
            assertThat(report).as(context).contains("FAIL  unclaimed:");
            return;
        }
        assertThat(report.contains("FAIL  rejected:") || report.contains("FAIL  unreplayable:"))
                .as(context)
                .isEqualTo(after.state == null);
        if (after.state == null) {
            return;
        }
        if (!report.contains("FAIL  unread:") && !report.contains("FAIL  unclaimed:")) {
            assertThat(after.state).as(context).isEqualTo(before.state);
        } else if (edit.isDeclared()
                && edit.kind().name().startsWith("RENAME")
                && !losesUnchanged(report, version, before)) {
            assertThat(after.state).as(context).isNotEqualTo(before.state);
        }
        if (edit.kind() == Kind.RENAME_FIELD) {
            assertThat(report.contains("FAIL  unread:"))
                    .as(context)
                    .isEqualTo(after.codes.contains("RECOVERY_UNKNOWN_FIELDS"));
        }
        if (edit.kind() == Kind.ADD_FIELD) {
            assertThat(report.contains("FAIL")).as(context).isEqualTo(after.codes.contains("RECOVERY_FIELDS_UNSET"));
        }
    }

    /** Returns whether the only lost object is a bank without changes, which equals the new one that replaces it. */
    private static boolean losesUnchanged(String report, Version version, Recovered before) {
        Matcher lost = LOST_BANK.matcher(report);
        return lost.find()
                && report.contains(" 1 difference found")
                && recover(version.woven(), Map.of()).state.stream()
                        .filter(each -> each.contains("Bank(place=" + lost.group(1) + " "))
                        .anyMatch(before.state::contains);
    }

    private static List<Integer> objects(Program program) {
        return IntStream.range(0, program.objects()).boxed().toList();
    }

    /** Runs a random program, which is killed at the end, and returns the files of its store. */
    private static Map<String, byte[]> write(Version version, Random random) throws InterruptedException {
        Program program = version.woven().everyday();
        List<Step> steps = new ArrayList<>();
        while (steps.size() < 250) {
            version.supported(Plan.of(random, program, objects(program))).legs().stream()
                    .flatMap(each -> each.steps().stream())
                    .filter(each -> each.group() == 0 && each.use() != Step.REQUEST)
                    .forEach(steps::add);
        }
        SimulatedDisk disk = new SimulatedDisk();
        try (Run run = new Run(program, disk, Run.SETTINGS)) {
            run.start(objects(program));
            run.play(steps);
            Map<String, byte[]> files = disk.files();
            run.crash(0);
            return files;
        }
    }

    private static Recovered recover(Classes classes, Map<String, byte[]> store) {
        SimulatedDisk disk = new SimulatedDisk();
        store.forEach(disk::put);
        Set<String> codes = ConcurrentHashMap.newKeySet();
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.add(event -> codes.add(event.eventCode().name()));
        try (Environment.Binding ignored = environment.bind()) {
            Stores.of(environment).bind(Stores.DEFAULT, FolderStore.open(disk.open(), Run.SETTINGS));
            Program program = classes.everyday();
            List<Integer> objects = objects(program);
            objects.forEach(program::object);
            List<String> state = objects.stream()
                    .map(each -> Twin.state(program, objects, each)
                            .replaceAll("added" + Refactoring.MARK + "=\\d+ ", "")
                            .replace(Refactoring.MARK, "")
                            .replaceAll("(\\d)\\.0 ", "$1 "))
                    .toList();
            return new Recovered(state, new HashSet<>(codes));
        } catch (StateRecoveryException rejected) {
            return new Recovered(null, Set.of(rejected.getMessage()));
        } finally {
            disk.crash(0);
            Stores.of(environment).close();
        }
    }

    private static SortedMap<String, byte[]> plainFiles() throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(PLAIN.resolve("com/acme/everyday"))) {
            for (Path each : all.toList()) {
                files.put("com/acme/everyday/" + each.getFileName(), Files.readAllBytes(each));
            }
        }
        return files;
    }

    private static SortedMap<String, byte[]> weave(Map<String, byte[]> plain, Refactoring edit, Path folder)
            throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        plain.values().stream()
                .map(edit::apply)
                .forEach(each -> files.put(new ClassReader(each).getClassName() + ".class", each));
        Path classes = save(files, folder.resolve("classes"));
        List<Path> libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(each -> !each.equals(PLAIN))
                .toList();
        WeaveOptions options = new WeaveOptions(List.of(), List.of(), List.of(), true, true, false, false);
        WovenProject woven =
                ProjectWeaver.weave(files, new ProjectInputs(folder, classes, libraries, List.of(), true, options));
        assertThat(woven.failures()).as(edit.toString()).isEmpty();
        save(woven.rewritten(), classes);
        return files;
    }

    private static Path save(Map<String, byte[]> files, Path folder) throws IOException {
        for (Map.Entry<String, byte[]> each : files.entrySet()) {
            Files.createDirectories(folder.resolve(each.getKey()).getParent());
            Files.write(folder.resolve(each.getKey()), each.getValue());
        }
        return folder;
    }

    private static Stream<Class<?>> load(Classes classes, Collection<String> files) {
        return files.stream().map(each -> {
            try {
                return classes.loadClass(each.replace(".class", "").replace('/', '.'));
            } catch (ClassNotFoundException impossible) {
                throw new AssertionError(impossible);
            }
        });
    }
}
