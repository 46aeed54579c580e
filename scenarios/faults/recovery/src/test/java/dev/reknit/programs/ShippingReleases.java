package dev.reknit.programs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveOptions;
import dev.reknit.weaver.project.WovenProject;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds the releases of the shipping program, each from two modules. Every release has its own label class, and other
 * names for the superclasses of a parcel. Only the second release weaves the module {@code customs} as state.
 */
final class ShippingReleases {
    static final int COUNT = 3;

    /** Names the folder of the releases, so that they are built once, although each mutant loads this class again. */
    private static final String BUILT = "reknit.programs.releases";

    private static final Path PLAIN = Path.of(System.getProperty("reknit.programs.plain"));
    private static final Pattern TIER = Pattern.compile("Tier([12])");

    private ShippingReleases() {}

    static List<Classes> load() {
        Path folder = Path.of((String) System.getProperties().computeIfAbsent(BUILT, any -> build()));
        return IntStream.rangeClosed(1, COUNT)
                .mapToObj(each -> Classes.in(folder.resolve("shipping" + each), folder.resolve("customs" + each)))
                .toList();
    }

    private static String build() {
        try {
            Path folder = Files.createTempDirectory(PLAIN.getParent(), "releases");
            for (int release = 1; release <= COUNT; release++) {
                Path customs = build(folder, "customs", release, release == 2, List.of());
                build(folder, "shipping", release, false, List.of(customs));
            }
            return folder.toString();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static Path build(Path folder, String module, int release, boolean isState, List<Path> modules)
            throws IOException {
        SortedMap<String, byte[]> classes = new TreeMap<>();
        try (Stream<Path> files = Files.list(PLAIN.resolve("com/acme").resolve(module))) {
            for (Path each : files.toList()) {
                classes.put(
                        rename("com/acme/" + module + '/' + each.getFileName(), release),
                        rename(Files.readString(each, ISO_8859_1), release).getBytes(ISO_8859_1));
            }
        }
        Path output = folder.resolve(module + release);
        write(classes, output);
        List<Path> classPath = Stream.concat(
                        modules.stream(),
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .map(Path::of))
                .toList();
        WeaveOptions options = new WeaveOptions(List.of(), List.of(), List.of(), true, true, false, isState);
        WovenProject woven =
                ProjectWeaver.weave(classes, new ProjectInputs(folder, output, classPath, modules, true, options));
        assertThat(woven.failures()).isEmpty();
        assertThat(woven.report().classes())
                .flatMap(each -> each.problems())
                .noneMatch(each -> each.severity() == Problem.Severity.ERROR);
        write(woven.rewritten(), output);
        return output;
    }

    /** Replaces names with others of the same length, which keeps a class file valid. */
    private static String rename(String text, int release) {
        return TIER.matcher(text.replace("abel1", "abel" + release))
                .replaceAll(tier -> "Tier" + ((Integer.parseInt(tier.group(1)) + release - 2) % COUNT + 1));
    }

    private static void write(Map<String, byte[]> classes, Path output) throws IOException {
        for (Map.Entry<String, byte[]> each : classes.entrySet()) {
            Path file = output.resolve(each.getKey());
            Files.createDirectories(file.getParent());
            Files.write(file, each.getValue());
        }
    }
}
