package dev.reknit.cli.command;

import dev.reknit.cli.inspect.ObjectState;
import dev.reknit.cli.inspect.PointInTime;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.inspect.StoredObject;
import dev.reknit.runtime.store.Store;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Selects a state of an object: by default the newest acknowledged one. */
final class PointInTimeArguments {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--at",
            paramLabel = "TIME|POSITION",
            converter = PointInTime.Converter.class,
            description =
                    "The state at a time such as 2026-11-21T21:00:00Z, 2026-11-21 21:00 or 2026-11-21, which are"
                            + " local without an offset, or at a journal position. A date or minute means its end, and for restore its start.")
    private @Nullable PointInTime at;

    @Option(
            names = "--checkpoint",
            paramLabel = "N",
            description = "The checkpoint of this number, without the journal.")
    private @Nullable Long checkpoint;

    ObjectState of(Store store, StoreInventory inventory, StoredObject holding) {
        if (checkpoint == null) {
            return ObjectState.at(store, inventory, holding, at == null ? PointInTime.NEWEST : at);
        }
        if (at != null) {
            throw new ParameterException(
                    spec.commandLine(), "--at and --checkpoint both select a state; give one of them");
        }
        return ObjectState.of(store, holding, holding.checkpoint(checkpoint));
    }

    boolean isPast() {
        return at != null;
    }

    boolean isCheckpoint() {
        return checkpoint != null;
    }

    /** Returns the requested time if the user gave no zone, so that the local one was assumed; otherwise null. */
    @Nullable
    String localTime() {
        return at != null && at.isLocal() ? at.text() : null;
    }
}
