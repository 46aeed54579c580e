package dev.reknit.samples.postgres;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds database servers, and installs missing ones from Debian or conda-forge. */
final class Installation {
    private static final Path DEBIAN = Path.of("/usr/lib/postgresql");

    private Installation() {}

    /**
     * Returns the folder with PostgreSQL's programs.
     *
     * @throws IOException if PostgreSQL is missing and cannot be installed; the message explains how to fix this
     */
    static Path programs() throws IOException, InterruptedException {
        Optional<Path> installed = Stream.concat(onPath(), ofDebian())
                .filter(Installation::hasPrograms)
                .findFirst();
        Path folder = installed.isPresent() ? installed.get() : fromCondaForge("postgresql", "initdb");
        // Resolve symbolic links, because the PATH may have links to only some of the programs.
        return Objects.requireNonNull(folder.resolve("postgres").toRealPath().getParent());
    }

    private static Stream<Path> onPath() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(Path::of);
    }

    private static Stream<Path> ofDebian() {
        String[] versions = DEBIAN.toFile().list((folder, name) -> name.matches("[0-9]+"));
        return Stream.of(versions == null ? new String[0] : versions)
                .sorted(Comparator.<String>comparingInt(Integer::parseInt).reversed())
                .map(each -> DEBIAN.resolve(each).resolve("bin"));
    }

    /**
     * Returns the folder with the programs of a conda-forge package. The folder is outside the home folder, because
     * other users run the programs.
     */
    static Path fromCondaForge(String name, String program) throws IOException, InterruptedException {
        Path folder = shared(name);
        Path programs = folder.resolve("bin");
        install(
                programs.resolve(program),
                name,
                List.of(List.of("micromamba", "create", "-y", "-p", "" + folder, "-c", "conda-forge", name)));
        return programs;
    }

    /** Returns a server program from the PATH or from a Debian package, which only root can install. */
    static Path fromDebian(String name, String program) throws IOException, InterruptedException {
        Path file = onPath().map(each -> each.resolve(program))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(Path.of("/usr/sbin", program));
        install(
                file,
                name,
                List.of(
                        List.of("apt-get", "update"),
                        List.of("apt-get", "install", "-y", "--no-install-recommends", name)));
        return file;
    }

    private static Path shared(String name) {
        return Path.of("/var/tmp", "reknit-" + name + "-" + System.getProperty("user.name"));
    }

    /** Runs the commands if the program is missing, in one process at a time. */
    private static synchronized void install(Path program, String name, List<List<String>> commands)
            throws IOException, InterruptedException {
        try (FileChannel turn = FileChannel.open(
                        Path.of(shared("installation") + ".turn"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
                FileLock held = turn.lock()) {
            if (Files.isExecutable(program)) {
                return;
            }
            for (List<String> command : commands) {
                Process process =
                        new ProcessBuilder(command).redirectErrorStream(true).start();
                String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                if (process.waitFor() != 0) {
                    throw new IOException(output);
                }
            }
        } catch (IOException e) {
            throw new IOException(
                    "Install the package " + name + ". Installing it automatically failed: " + e.getMessage(), e);
        }
    }

    private static boolean hasPrograms(Path folder) {
        return Files.isExecutable(folder.resolve("initdb")) && Files.isExecutable(folder.resolve("postgres"));
    }
}
