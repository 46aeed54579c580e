package dev.reknit.weaver.project;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists and reads the output folders of compilers. Files are named by their relative paths, with slashes. */
public final class FileTrees {
    private FileTrees() {}

    /** Returns the files below a folder; none if it does not exist. */
    public static SortedMap<String, Path> list(Path folder) throws IOException {
        SortedMap<String, Path> files = new TreeMap<>();
        if (Files.isDirectory(folder)) {
            Path root = folder.toRealPath();
            try (Stream<Path> all = Files.walk(root)) {
                all.filter(Files::isRegularFile)
                        .forEach(each ->
                                files.put(root.relativize(each).toString().replace(File.separatorChar, '/'), each));
            }
        }
        return files;
    }

    /** Returns the contents of the class files below a folder. */
    public static SortedMap<String, byte[]> classes(Path folder) throws IOException {
        SortedMap<String, byte[]> classes = new TreeMap<>();
        for (Map.Entry<String, Path> each : list(folder).entrySet()) {
            if (each.getKey().endsWith(".class")) {
                classes.put(each.getKey(), Files.readAllBytes(each.getValue()));
            }
        }
        return classes;
    }

    /** Returns whether a file exists with the given content. */
    public static boolean hasContent(Path file, byte[] content) throws IOException {
        return Files.isRegularFile(file)
                && Files.size(file) == content.length
                && Arrays.equals(Files.readAllBytes(file), content);
    }

    /** Deletes a file, and any parent folders that become empty, because those would become entries of the jar. */
    public static void delete(Path root, Path file) throws IOException {
        Files.delete(file);
        Path parent = Objects.requireNonNull(file.getParent());
        boolean empty;
        try (Stream<Path> rest = Files.list(parent)) {
            empty = rest.findAny().isEmpty();
        }
        if (empty && !parent.equals(root)) {
            delete(root, parent);
        }
    }

    /** Returns the binary name of the class in a file. */
    public static String className(String file) {
        return internalName(file).replace('/', '.');
    }

    static String internalName(String file) {
        return file.substring(0, file.length() - ".class".length());
    }
}
