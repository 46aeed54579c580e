package dev.reknit.cli.location;

import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.KeyRing;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that supply encryption keys. */
public class KeyArguments {
    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description =
                    "The keys of an encrypted store or repository: lines of the form id = key, with 32 bytes in Base64. The last key is the current one.")
    private @Nullable Path keyFile;

    @Option(
            names = "--key-variable",
            paramLabel = "NAME",
            description = "The environment variable that holds the keys of an encrypted store.")
    private @Nullable String keyVariable;

    /** Returns these options for a suggested command, which may run in another folder. */
    public final List<String> forCommand() {
        if (keyFile != null) {
            return List.of("--key-file=" + keyFile.toAbsolutePath());
        }
        return keyVariable == null ? List.of() : List.of("--key-variable=" + keyVariable);
    }

    /** Returns the keys, or null if none were given. */
    public final @Nullable KeyProvider keys() {
        if (keyFile != null) {
            return new GivenKeys(KeyRing.ofFile(keyFile));
        }
        return keyVariable == null ? null : new GivenKeys(KeyRing.ofVariable(keyVariable));
    }
}
