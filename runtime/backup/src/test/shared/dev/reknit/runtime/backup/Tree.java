package dev.reknit.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Fills test folders, changes them at random, and describes them for comparison. */
final class Tree {
    private Tree() {}

    /** Returns, by path, what a backup must restore of each file: permissions, time, and content or link target. */
    static Map<String, String> of(Path root) {
        Map<String, String> tree = new TreeMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            for (Path each : all.toList()) {
                tree.put(root.relativize(each).toString(), described(each));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return tree;
    }

    private static String described(Path path) throws IOException {
        if (Files.isSymbolicLink(path)) {
            return "-> " + Files.readSymbolicLink(path);
        }
        String content = Files.isDirectory(path) ? "folder" : "" + Arrays.hashCode(Files.readAllBytes(path));
        return Files.getPosixFilePermissions(path) + " " + Files.getLastModifiedTime(path) + " "
                + Files.getAttribute(path, "unix:nlink", LinkOption.NOFOLLOW_LINKS) + " " + content;
    }

    static byte[] random(long seed, int length) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Waits until a file change gets a later timestamp, however coarse the file system's clock is. */
    static void awaitClock() {
        long begun = System.currentTimeMillis();
        while (System.currentTimeMillis() - begun < 30) {
            Thread.onSpinWait();
        }
        assertThat(System.currentTimeMillis()).isGreaterThan(begun);
    }
}
