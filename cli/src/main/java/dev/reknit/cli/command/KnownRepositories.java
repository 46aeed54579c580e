package dev.reknit.cli.command;

import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.store.SharedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Records, in the user's state directory, the repository that a source was backed up to. Without this record, an
 * unmounted target would look like a new target.
 */
final class KnownRepositories {
    private final Path file;

    KnownRepositories(String source, BackupTarget target) {
        String configured = System.getenv().getOrDefault("XDG_STATE_HOME", "");
        String directory = configured.isEmpty() ? System.getProperty("user.home") + "/.local/state" : configured;
        Path state;
        try {
            state = Locations.path(directory);
        } catch (LocationException unusable) {
            state = Path.of(""); // A relative path, which prevents the record from being written.
        }
        UUID name = UUID.nameUUIDFromBytes((source + "\n" + target.absolute()).getBytes(StandardCharsets.UTF_8));
        file = state.resolve("reknit").resolve("repositories").resolve(name.toString());
    }

    /** Returns the id; empty if none is known. */
    String id() {
        try {
            return Files.readString(file);
        } catch (IOException unknown) {
            return "";
        }
    }

    /** Stores the id of the repository. Returns false if the user has no writable state directory. */
    boolean remember(String id) {
        try {
            if (file.isAbsolute() && !id.equals(id())) {
                SharedFiles.createFolder(file.resolveSibling(""));
                FileOperations.deleteIfExists(file);
                SharedFiles.create(file, id.getBytes(StandardCharsets.UTF_8));
            }
            return file.isAbsolute();
        } catch (IOException readOnly) {
            return false;
        }
    }
}
