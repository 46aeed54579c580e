package dev.reknit.cli;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The settings of an application's store, with small segments. Each run is like a new process. */
public record ConfiguredStore(Map<String, String> settings) {
    public static ConfiguredStore in(Path folder) {
        return new ConfiguredStore(Map.of("folder", folder.toString(), "segmentBytes", "65536"));
    }

    public ConfiguredStore with(String name, Object value) {
        Map<String, String> more = new HashMap<>(settings);
        more.put(name, value.toString());
        return new ConfiguredStore(more);
    }

    public void run(Runnable application) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        settings.forEach((name, value) -> environment.configuration().set("reknit.store.default." + name, value));
        try (Environment.Binding ignored = environment.bind()) {
            application.run();
        } finally {
            Stores.of(environment).close();
        }
    }

    /** Writes a key file. A key depends only on its id, and the last one is current. */
    public static Path keys(Path folder, String... ids) throws IOException {
        Path file = folder.resolve(String.join("-", ids) + ".keys");
        Files.write(
                file,
                Stream.of(ids)
                        .map(each -> {
                            byte[] key = new byte[32];
                            Arrays.fill(key, (byte) each.hashCode());
                            return each + " = " + Base64.getEncoder().encodeToString(key);
                        })
                        .toList());
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        return file;
    }
}
