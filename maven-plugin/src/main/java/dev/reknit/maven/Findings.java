package dev.reknit.maven;

import dev.reknit.weaver.ModuleDeclaration;
import dev.reknit.weaver.RuntimePart;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.report.ClassReport;
import dev.reknit.weaver.report.WeaveReport;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link DirectoryPass} found, and what is to be written for it. Names are paths relative to the
 * directory, with slashes. For one thread.
 */
final class Findings {
    /** Older than any source. */
    private static final FileTime OUTDATED = FileTime.from(Instant.parse("1980-01-02T00:00:00Z"));

    private final Directories directories;
    private final Map<String, WeaveState.Entry> files = new TreeMap<>();
    private final Map<String, ClassReport> fresh = new HashMap<>();
    private final Map<String, byte[]> woven = new TreeMap<>();
    private final Set<String> copies = new TreeSet<>();
    private final List<String> stale = new ArrayList<>();
    private final List<Failure> failures = new ArrayList<>();
    private List<Problem> beside = List.of();
    private final Set<String> kept = new HashSet<>();
    private @Nullable ModuleDeclaration module;
    private boolean isModuleChanged;
    private boolean isModuleCompiledAgain;
    private String owned = "";
    private int lookedAt;
    private int unchanged;

    /** A class that could not be woven at all. */
    record Failure(String className, RuntimeException cause) {}

    Findings(Directories directories) {
        this.directories = directories;
    }

    /** What checkpointed objects are made of, as a text that is the same for the same classes. */
    void owned(String classes) {
        owned = classes;
    }

    String owned() {
        return owned;
    }

    void lookedAt() {
        lookedAt++;
    }

    void unchanged() {
        unchanged++;
    }

    void keep(String name, WeaveState.Entry entry) {
        files.put(name, entry);
        kept.add(name);
    }

    /** A class to be written anew. */
    void woven(
            String name, BasicFileAttributes file, InheritedAnnotations heritage, byte[] content, ClassReport report) {
        enter(name, file, heritage, true, report);
        woven.put(name, content);
    }

    /** A class that bears the mark. */
    void alreadyWoven(String name, BasicFileAttributes file, InheritedAnnotations heritage, ClassReport report) {
        enter(name, file, heritage, true, report);
        copyIfElsewhere(name);
    }

    /** A class in which nothing is guarded, though something may be wrong. */
    void unwoven(String name, BasicFileAttributes file, InheritedAnnotations heritage, ClassReport report) {
        enter(name, file, heritage, false, report);
        copyIfElsewhere(name);
    }

    /** A file that does not concern Reknit. */
    void plain(String name, BasicFileAttributes file, InheritedAnnotations heritage) {
        files.put(name, WeaveState.Entry.of(file, false, false, List.of(), Set.of(), heritage));
        copyIfElsewhere(name);
    }

    private void enter(
            String name, BasicFileAttributes file, InheritedAnnotations heritage, boolean woven, ClassReport report) {
        files.put(
                name,
                WeaveState.Entry.of(
                        file, woven, !report.declared().isEmpty(), report.problems(), report.rules(), heritage));
        fresh.put(name, report);
    }

    private void copyIfElsewhere(String name) {
        if (!directories.inPlace()) {
            copies.add(name);
        }
    }

    void stale(String name, String why) {
        stale.add(className(name) + " " + why);
    }

    void failed(String name, RuntimeException cause) {
        failures.add(new Failure(className(name), cause));
    }

    private static String className(String name) {
        return name.substring(0, name.length() - ".class".length()).replace('/', '.');
    }

    /** What is wrong with the files beside the classes, whatever the classes are: configuration and rules. */
    void beside(List<Problem> problems) {
        beside = List.copyOf(problems);
    }

    /** A report on each of the files beside the classes with which something is wrong. */
    List<ClassReport> beside() {
        Map<String, List<Problem>> byFile = new TreeMap<>();
        for (Problem each : beside) {
            String file = each.className().replaceFirst(":\\d+$", "");
            byFile.computeIfAbsent(file, unknown -> new ArrayList<>()).add(each);
        }
        return byFile.entrySet().stream()
                .map(each -> new ClassReport(each.getKey(), List.of(), each.getValue()))
                .toList();
    }

    /** The rules that selected a method, of a class that did not change among them. */
    Set<String> rules() {
        Set<String> places = new TreeSet<>();
        files.values().forEach(each -> places.addAll(each.rules()));
        return places;
    }

    /** Classes that must be compiled again before they can be woven, with the reason. */
    List<String> stale() {
        return List.copyOf(stale);
    }

    List<Failure> failures() {
        return List.copyOf(failures);
    }

    /** The problems of all classes, those that did not change among them. */
    List<Problem> problems(Problem.Severity severity) {
        return Stream.concat(beside.stream(), files.values().stream().flatMap(each -> each.problems().stream()))
                .filter(each -> each.severity() == severity)
                .distinct() // what is wrong with an inherited annotation is found with each heir
                .toList();
    }

    /** The files that belong in the report. */
    List<String> reported() {
        return files.keySet().stream().filter(each -> entry(each).isReported()).toList();
    }

    /** The report on a file of this pass; empty if the file was not looked at. */
    Optional<ClassReport> fresh(String name) {
        return Optional.ofNullable(fresh.get(name));
    }

    /** What was found wrong with a file, by this pass or before. */
    List<Problem> problems(String name) {
        return entry(name).problems();
    }

    /** The classes that this pass wove. */
    WeaveReport wovenNow() {
        WeaveReport report = new WeaveReport();
        woven.keySet().forEach(each -> report.add(Objects.requireNonNull(fresh.get(each))));
        return report;
    }

    /** What those classes call. */
    RuntimePart needed() {
        return RuntimePart.neededBy(woven.values());
    }

    /**
     * Has the module require the part of the runtime that its woven classes call. Its source need not: it may know
     * annotations only. A signed or sealed module is left as it is.
     */
    void declareRuntime() throws IOException {
        Path file = directories.from().resolve(ModuleDeclaration.FILE);
        boolean same = woven.isEmpty() && kept.contains(ModuleDeclaration.FILE);
        if (same || classesGuarded() == 0 || !Files.exists(file)) {
            return;
        }
        ModuleDeclaration declared =
                ModuleDeclaration.of(Files.readAllBytes(file)).orElse(null);
        module = declared;
        if (declared != null && !declared.isSealed() && !isSigned()) {
            RuntimePart part = declared.toRequire(neededByAll());
            if (!declared.reads(part)) {
                module = declared.requiring(part);
                isModuleChanged = true;
            }
        }
    }

    private boolean isSigned() throws IOException {
        Path signatures = directories.from().resolve("META-INF");
        if (!Files.isDirectory(signatures)) {
            return false;
        }
        try (DirectoryStream<Path> found = Files.newDirectoryStream(signatures, "*.SF")) {
            return found.iterator().hasNext();
        }
    }

    /** What all woven classes call, also those of earlier builds. */
    RuntimePart neededByAll() throws IOException {
        List<byte[]> all = new ArrayList<>(woven.values());
        for (Map.Entry<String, WeaveState.Entry> each : files.entrySet()) {
            if (each.getValue().woven() && !woven.containsKey(each.getKey())) {
                Path from = kept.contains(each.getKey()) ? directories.to() : directories.from();
                all.add(Files.readAllBytes(from.resolve(each.getKey())));
            }
        }
        return RuntimePart.neededBy(all);
    }

    /** The packages of all woven classes, sorted. */
    Set<String> packages() {
        return files.entrySet().stream()
                .filter(each -> each.getValue().woven() && each.getKey().contains("/"))
                .map(each -> each.getKey()
                        .substring(0, each.getKey().lastIndexOf('/'))
                        .replace('/', '.'))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Has a changed module compiled again by each build. Where the compiler is given only the sources that changed, it would
     * else read this class file, and not find what it requires: the module path has what the source requires.
     */
    void compileModuleAgain() {
        isModuleCompiledAgain = directories.inPlace();
    }

    /** The module as it will be; empty if there is none, or neither it nor its woven classes changed. */
    Optional<ModuleDeclaration> module() {
        return Optional.ofNullable(module);
    }

    /** Whether any file differs from what the last build left. */
    boolean differFrom(WeaveState before) {
        return !fresh.isEmpty() || !files.equals(before.files());
    }

    /** How many classes are woven, by this build or before. */
    long classesGuarded() {
        return files.values().stream().filter(WeaveState.Entry::woven).count();
    }

    int classesLookedAt() {
        return lookedAt;
    }

    int classesUnchanged() {
        return unchanged;
    }

    /**
     * Writes the woven classes and, where the directories differ, copies the rest and deletes what is gone.
     *
     * @param before what the last build left
     * @return by file, what this build leaves
     */
    Map<String, WeaveState.Entry> apply(WeaveState before) throws IOException {
        for (Map.Entry<String, byte[]> each : woven.entrySet()) {
            write(each.getKey(), each.getValue());
        }
        for (String each : copies) {
            write(each, Files.readAllBytes(directories.from().resolve(each)));
        }
        if (module != null && isModuleChanged) {
            write(ModuleDeclaration.FILE, module.classFile(), isModuleCompiledAgain ? OUTDATED : null);
        }
        if (!directories.inPlace()) {
            for (String each : before.files().keySet()) {
                if (!files.containsKey(each)) {
                    Files.deleteIfExists(directories.to().resolve(each));
                }
            }
        }
        return Map.copyOf(files);
    }

    private void write(String name, byte[] content) throws IOException {
        write(name, content, null);
    }

    private void write(String name, byte[] content, @Nullable FileTime modified) throws IOException {
        Path target = directories.to().resolve(name);
        WeaveState.Entry entry = entry(name);
        AtomicFile.write(
                target, content, modified != null ? modified : FileTime.from(entry.modified(), TimeUnit.NANOSECONDS));
        if (directories.inPlace()) {
            BasicFileAttributes written = Files.readAttributes(target, BasicFileAttributes.class);
            files.put(name, entry.writtenAs(written));
        }
    }

    private WeaveState.Entry entry(String name) {
        return Objects.requireNonNull(files.get(name), name);
    }
}
