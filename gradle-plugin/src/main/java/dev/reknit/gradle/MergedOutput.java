package dev.reknit.gradle;

import dev.reknit.weaver.project.FileTrees;
import dev.reknit.weaver.project.WeaveFailedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The output files of several compilers, merged into one tree. */
final class MergedOutput {
    private final SortedMap<String, byte[]> files = new TreeMap<>();

    MergedOutput(List<Path> folders) throws IOException, WeaveFailedException {
        for (Path folder : folders) {
            for (Map.Entry<String, Path> each : FileTrees.list(folder).entrySet()) {
                add(each.getKey(), each.getValue());
            }
        }
    }

    private void add(String name, Path file) throws IOException, WeaveFailedException {
        byte[] content = Files.readAllBytes(file);
        byte[] earlier = files.putIfAbsent(name, content);
        if (earlier == null || Arrays.equals(earlier, content)) {
            return;
        }
        if (!name.startsWith("META-INF/services/")) {
            throw new WeaveFailedException(List.of(file + " differs from the " + name
                    + " of another compiler; rename or remove one of their sources"));
        }
        ByteArrayOutputStream providers = new ByteArrayOutputStream();
        providers.write(earlier);
        providers.write('\n');
        providers.write(content);
        files.put(name, providers.toByteArray());
    }

    void addGenerated(Map<String, byte[]> generated) {
        files.putAll(generated);
    }

    SortedMap<String, byte[]> classes() {
        SortedMap<String, byte[]> classes = new TreeMap<>(files);
        classes.keySet().removeIf(each -> !each.endsWith(".class"));
        return classes;
    }

    /**
     * Makes a folder contain exactly the merged files, using the content in {@code replacements} where there is any.
     * Unchanged files keep their modification times.
     */
    void write(Path destination, Map<String, byte[]> replacements) throws IOException {
        for (Map.Entry<String, Path> each : FileTrees.list(destination).entrySet()) {
            if (!files.containsKey(each.getKey())) {
                FileTrees.delete(destination, destination.resolve(each.getKey()));
            }
        }
        for (Map.Entry<String, byte[]> each : files.entrySet()) {
            Path target = destination.resolve(each.getKey());
            byte[] content = replacements.getOrDefault(each.getKey(), each.getValue());
            if (!FileTrees.hasContent(target, content)) {
                Files.createDirectories(target.getParent());
                Files.write(target, content);
            }
        }
    }
}
