package com.acme;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.OwnsState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.*;
import java.util.*;
import java.util.stream.Stream;

/** A facade of Jimfs. */
public class Documents {
    @OwnsState
    private final FileSystem files = newFileSystem();

    public static FileSystem newFileSystem() {
        return Jimfs.newFileSystem(Configuration.unix().toBuilder().setBlockSize(16).build());
    }

    /** Inherits the declaration. */
    public static class Derived extends Documents {
        @Checkpointed
        public void saveTwo(Runnable then) {
            write(root().resolve("one"), "1");
            write(root().resolve("two"), "2");
            then.run();
        }
    }

    @Checkpointed
    public void save(String name, String text, Runnable then) {
        write(files.getPath(name), text);
        then.run();
    }

    @Checkpointed
    public Path path(String name) {
        return files.getPath(name);
    }

    @Checkpointed
    public void saveTo(Path file, String text, Runnable then) {
        write(file, text);
        then.run();
    }

    @Checkpointed
    public boolean exists(String name) {
        return Files.exists(files.getPath(name));
    }

    @Atomic
    public void atomically(Runnable body) {
        body.run();
    }

    /** A plain getter, which copies the file system for the enclosing call. */
    public boolean isOpen() {
        return files.isOpen();
    }

    public Path root() {
        return files.getPath("/");
    }

    @Checkpointed
    public void change(long seed, int changes, Runnable then) {
        change(files, seed, changes);
        then.run();
    }

    /** Makes random changes, of which the file system rejects some. */
    public static void change(FileSystem files, long seed, int changes) {
        Random random = new Random(seed);
        for (int i = 0; i < changes; i++) {
            Path one = pick(files, random);
            Path other = pick(files, random);
            String text = Long.toString(random.nextLong(), 2 + random.nextInt(30));
            try {
                switch (random.nextInt(8)) {
                    case 0, 1 -> Files.writeString(one, text);
                    case 2 -> Files.writeString(one, text, StandardOpenOption.APPEND);
                    case 3 -> Files.createDirectory(files.getPath("/d" + random.nextInt(4)));
                    case 4 -> Files.delete(random.nextBoolean() ? one : one.getParent());
                    case 5 -> Files.move(one, other, StandardCopyOption.REPLACE_EXISTING);
                    case 6 -> Files.copy(one, other, StandardCopyOption.REPLACE_EXISTING);
                    default -> Files.createLink(one, other);
                }
            } catch (IOException rejected) {
                // The twin rejects it too.
            }
        }
    }

    private static Path pick(FileSystem files, Random random) {
        return files.getPath("/d" + random.nextInt(4), "f" + random.nextInt(6));
    }

    public static void write(Path file, String text) {
        try {
            if (!Files.exists(file.getParent())) {
                Files.createDirectory(file.getParent());
            }
            Files.writeString(file, text);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Returns all folders, and all files with their contents. */
    public static String list(Path root) {
        try (Stream<Path> all = Files.walk(root)) {
            List<String> entries = new ArrayList<>();
            for (Path each : all.skip(1).sorted().toList()) {
                entries.add(Files.isDirectory(each) ? each + "/" : each + "=" + Files.readString(each));
            }
            return entries.toString();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
