package dev.reknit.scenarios.console;

import dev.reknit.samples.postgres.PostgresDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;

/** A shared store in a schema of its own, with the arguments by which a command opens it. */
record SharedStore(String... arguments) {
    static final String PASSWORD = "not-for-display";

    /** Makes it the default store of applications that start in a folder. */
    static SharedStore configure(PostgresDatabase database, Path folder, boolean encrypted) throws IOException {
        String url = database.newSchemaUrl() + "&password=" + PASSWORD;
        Path keys = keyFile(folder, 1);
        Files.writeString(folder.resolve("reknit.properties"), """
                reknit.store.default.type = jdbc
                reknit.store.default.shared = on
                reknit.store.default.name = orders
                reknit.store.default.url = %s
                reknit.store.default.encryption = %s
                """.formatted(
                        url, encrypted ? "file:" + keys.getFileName() : "none"));
        return encrypted ? new SharedStore(url + "#orders", "--key-file=" + keys) : new SharedStore(url + "#orders");
    }

    /** Writes the key {@code k1} into a new file that only its owner can read. */
    static Path keyFile(Path folder, int filler) throws IOException {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) filler);
        return Files.writeString(
                Files.createTempFile(folder, "keys", ""),
                "k1 = " + Base64.getEncoder().encodeToString(key));
    }

    String url() {
        return arguments[0];
    }
}
