package dev.reknit.cli.console;

import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.workflow.internal.operator.Remedies;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code reknit console}.
 *
 * @param keyOptions the options by which a suggested command gets the same keys
 * @param showsArguments whether the history of an object has the values of arguments
 */
public record ConsoleOptions(
        @Nullable KeyProvider keys,
        List<String> keyOptions,
        @Nullable BackupTarget repository,
        boolean showsArguments) {
    /** Returns the command that verifies a store or repository. */
    String verifyCommand(String place) {
        return Stream.concat(Stream.of(place), keyOptions.stream())
                .map(Remedies::quoted)
                .collect(Collectors.joining(" ", "reknit verify ", ""));
    }
}
