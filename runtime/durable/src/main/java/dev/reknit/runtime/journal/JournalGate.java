package dev.reknit.runtime.journal;

import dev.reknit.runtime.WeavingFormat;
import java.lang.invoke.MethodHandles;

/**
 * Rejects a journaled class that has no {@link WeavingFormat}. The gate of a journaled method is {@link
 * dev.reknit.runtime.journal.commands.JournalGate}.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class JournalGate {
    private JournalGate() {}

    /** Throws the error that names the calling class and the remedy. */
    public static JournalGate of(MethodHandles.Lookup lookup, String name, String descriptor) {
        throw WeavingFormat.unnumbered();
    }
}
