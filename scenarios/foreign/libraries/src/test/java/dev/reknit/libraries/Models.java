package dev.reknit.libraries;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The sources in {@code src/test/resources/models}, for a {@link DeclaringProgram}. */
final class Models {
    /** The start of the output of a run that has equalled its twin throughout. */
    static final String EXACT = "exact";

    private Models() {}

    /**
     * Returns a model behind the durable {@code Facade}. The model is a class {@code Model} with the methods
     * {@code step(int)} and {@code show()}. The facade's source describes its commands.
     */
    static String behindFacade(String model) throws IOException {
        return read("Facade") + read(model);
    }

    static String read(String name) throws IOException {
        return Files.readString(Path.of("src/test/resources/models", name + ".txt"));
    }

    /** Puts the classes of the JDBC module, which the tests' own class path lacks, beside those of a program. */
    static void addJdbc(Path folder) throws IOException {
        Path jdbc = Path.of(System.getProperty("reknit.libraries.jdbc"));
        for (Path each : Program.files(jdbc)) {
            Path copy = folder.resolve("classes").resolve(jdbc.relativize(each));
            Files.createDirectories(copy.getParent());
            Files.copy(each, copy);
        }
    }
}
