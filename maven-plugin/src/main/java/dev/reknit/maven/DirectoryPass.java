package dev.reknit.maven;

import dev.reknit.maven.WeaveState.Outcome;
import dev.reknit.weaver.ModuleDeclaration;
import dev.reknit.weaver.project.BuildTool;
import dev.reknit.weaver.project.FileTrees;
import dev.reknit.weaver.project.ImageMetadata;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveFailedException;
import dev.reknit.weaver.project.WovenProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * One execution of a weaving goal. If any input has changed, it weaves all classes from the compiler's output and
 * writes the files that differ. A build that fails changes no class. The state is saved before the first class is
 * overwritten, so a killed build loses no original.
 *
 * @param report the path of the report files, without a suffix
 * @param version identifies the weaver
 * @param recompileModule whether to backdate a module declaration that weaving has changed, so that it is compiled
 *     again. A compiler that is given only changed sources would otherwise read the woven declaration, and not find the
 *     added modules on its module path
 */
record DirectoryPass(
        Directories directories, ProjectInputs inputs, Path report, String version, boolean recompileModule) {
    /** A modification time that is older than that of any source file. */
    private static final FileTime OUTDATED = FileTime.from(Instant.parse("1980-01-02T00:00:00Z"));

    /** The results of a pass, and its line for the log. */
    record Result(Outcome outcome, String summary) {}

    Result run(BuildTool tool) throws IOException, WeaveFailedException {
        deleteUnfinishedFiles();
        WeaveState before = WeaveState.read(stateFile());
        String settings = Fingerprint.ofInputs(inputs, version + recompileModule);
        if (before.fingerprint().equals(fingerprint(settings))) {
            before.outcome().warnings().forEach(tool::warn);
            return new Result(
                    before.outcome(),
                    "Reknit: nothing new to weave, 0 classes looked at, "
                            + before.outcome().classes() + " unchanged");
        }
        CompiledClasses compiled = new CompiledClasses(directories.from(), before.originals());
        WovenProject woven = ProjectWeaver.weave(compiled.unwoven(), inputs);
        AtomicFile.writeIfDifferent(file(".txt"), woven.report().text());
        AtomicFile.writeIfDifferent(file(".json"), woven.report().json());
        List<String> warnings = woven.check(inputs.options(), tool);
        Outcome outcome = new Outcome(compiled.unwoven().size(), packages(woven), woven.needed(), warnings);
        if (compiled.hasLibraries || !woven.libraries().isEmpty() || !directories.inPlace()) {
            LibraryCopies.update(directories.to(), woven.libraries());
        }
        Set<String> written = directories.inPlace()
                ? overwrite(compiled, woven, settings, outcome)
                : mirror(before.copies(), woven, settings, outcome);
        return new Result(outcome, woven.summary(outcome.classes(), written));
    }

    /** Writes the metadata of a native image for the woven classes, or deletes that of an earlier build. */
    void updateImageMetadata(boolean isWanted) throws IOException, WeaveFailedException {
        Map<String, byte[]> files =
                isWanted ? ImageMetadata.generate(FileTrees.classes(directories.to()), inputs) : Map.of();
        for (String each : ImageMetadata.FILES) {
            Path target = directories.to().resolve(each);
            byte[] content = files.get(each);
            if (content == null) {
                Files.deleteIfExists(target);
            } else if (!FileTrees.hasContent(target, content)) {
                AtomicFile.write(target, content);
            }
        }
    }

    /**
     * Returns the state file for this pair of source and target directories. Its name stays the same when the project
     * is moved.
     */
    Path stateFile() {
        String pair = shown(directories.from()) + " " + shown(directories.to());
        return file("-" + Integer.toHexString(pair.hashCode()) + ".state");
    }

    private Path shown(Path directory) {
        return directory.startsWith(inputs.folder()) ? inputs.folder().relativize(directory) : directory;
    }

    private Path file(String suffix) {
        return report.resolveSibling(report.getFileName() + suffix);
    }

    /**
     * Fingerprints the settings, the directories and the reports. The reports are included because a failed build
     * replaces them without changing the state.
     */
    private String fingerprint(String settings) throws IOException {
        StringBuilder all = new StringBuilder(settings).append(Fingerprint.of(directories));
        for (Path each : List.of(file(".txt"), file(".json"))) {
            all.append(Files.exists(each) ? Fingerprint.of(Files.readAllBytes(each)) : "-");
        }
        return all.toString();
    }

    private void deleteUnfinishedFiles() throws IOException {
        for (Path each : FileTrees.list(directories.to()).values()) {
            if (each.toString().endsWith(AtomicFile.UNFINISHED)) {
                Files.delete(each);
            }
        }
    }

    private Set<String> overwrite(CompiledClasses compiled, WovenProject woven, String settings, Outcome outcome)
            throws IOException, WeaveFailedException {
        Map<String, byte[]> changes = compiled.changes(woven);
        new WeaveState("", compiled.originals(woven, changes.keySet()), List.of(), outcome).write(stateFile());
        for (Map.Entry<String, byte[]> each : changes.entrySet()) {
            Path file = directories.to().resolve(each.getKey());
            boolean backdate = recompileModule && each.getKey().equals(ModuleDeclaration.FILE);
            // The jar plugin packages only if a file is newer than the jar, so the time must not be preserved.
            AtomicFile.write(file, each.getValue(), backdate ? OUTDATED : null);
        }
        new WeaveState(fingerprint(settings), compiled.originals(woven, Set.of()), List.of(), outcome)
                .write(stateFile());
        return changes.keySet();
    }

    private Set<String> mirror(List<String> copied, WovenProject woven, String settings, Outcome outcome)
            throws IOException {
        Map<String, Path> files = FileTrees.list(directories.from());
        for (String each : copied) {
            if (!files.containsKey(each)) {
                Files.deleteIfExists(directories.to().resolve(each));
            }
        }
        List<String> copies = List.copyOf(files.keySet());
        new WeaveState("", Map.of(), copies, outcome).write(stateFile());
        Set<String> written = new TreeSet<>();
        for (Map.Entry<String, Path> each : files.entrySet()) {
            byte[] rewritten = woven.rewritten().get(each.getKey());
            byte[] content = rewritten != null ? rewritten : Files.readAllBytes(each.getValue());
            Path target = directories.to().resolve(each.getKey());
            if (!FileTrees.hasContent(target, content)) {
                AtomicFile.write(target, content);
                written.add(each.getKey());
            }
        }
        new WeaveState(fingerprint(settings), Map.of(), copies, outcome).write(stateFile());
        return written;
    }

    private static List<String> packages(WovenProject woven) {
        return woven.guarded().stream()
                .filter(each -> each.contains("/"))
                .map(each -> each.substring(0, each.lastIndexOf('/')).replace('/', '.'))
                .distinct()
                .toList();
    }
}
