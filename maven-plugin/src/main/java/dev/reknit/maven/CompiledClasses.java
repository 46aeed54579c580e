package dev.reknit.maven;

import dev.reknit.maven.WeaveState.Original;
import dev.reknit.weaver.LibraryStamp;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.project.FileTrees;
import dev.reknit.weaver.project.WeaveFailedException;
import dev.reknit.weaver.project.WovenProject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The compiler's output, reconstructed from a folder that earlier builds may have woven in place. */
final class CompiledClasses {
    private final SortedMap<String, byte[]> onDisk;
    private final SortedMap<String, byte[]> unwoven;

    /** Whether an earlier build has copied libraries to the folder. They are no part of the compiler's output. */
    final boolean hasLibraries;

    /** Classes that another tool has changed after weaving. Overwriting them would lose that change. */
    private final Map<String, Original> postprocessed = new TreeMap<>();

    CompiledClasses(Path folder, Map<String, Original> originals) throws IOException {
        onDisk = FileTrees.classes(folder);
        hasLibraries = onDisk.values().removeIf(LibraryStamp::isOn);
        unwoven = new TreeMap<>(onDisk);
        originals.forEach((name, original) -> {
            byte[] found = onDisk.get(name);
            if (found != null && original.woven().contains(Fingerprint.of(found))) {
                unwoven.put(name, original.content());
            } else if (found != null && isMarked(found) && !isMarked(original.content())) {
                unwoven.put(name, original.content());
                postprocessed.put(name, original);
            }
        });
    }

    private static boolean isMarked(byte[] classFile) {
        return new RawClassFile(classFile).hasTextBeginning(Marks.WOVEN);
    }

    SortedMap<String, byte[]> unwoven() {
        return unwoven;
    }

    /** Returns the files to overwrite, including those that are no longer woven. */
    Map<String, byte[]> changes(WovenProject woven) throws WeaveFailedException {
        Map<String, byte[]> changes = new TreeMap<>();
        List<String> stale = new ArrayList<>();
        unwoven.forEach((name, content) -> {
            byte[] wanted = woven.rewritten().getOrDefault(name, content);
            Original kept = postprocessed.get(name);
            if (kept == null && !Arrays.equals(wanted, onDisk.get(name))) {
                changes.put(name, wanted);
            } else if (kept != null && !kept.woven().contains(Fingerprint.of(wanted))) {
                stale.add(FileTrees.className(name));
            }
        });
        if (!stale.isEmpty()) {
            throw new WeaveFailedException(List.of("another tool has changed " + String.join(", ", stale)
                    + ", which must be compiled again before weaving; run: mvn clean"));
        }
        return changes;
    }

    /**
     * Returns the originals to save.
     *
     * @param pending the files that may still have their old content
     */
    Map<String, Original> originals(WovenProject woven, Set<String> pending) {
        Map<String, Original> originals = new TreeMap<>();
        unwoven.forEach((name, content) -> {
            List<String> digests = Stream.of(
                            woven.rewritten().get(name), pending.contains(name) ? onDisk.get(name) : null)
                    .filter(Objects::nonNull)
                    .map(Fingerprint::of)
                    .toList();
            if (!digests.isEmpty()) {
                originals.put(name, new Original(content, digests));
            }
        });
        return originals;
    }
}
