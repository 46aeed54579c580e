package dev.reknit.cli.console;

import dev.reknit.console.Secrets;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/** A JSON object for the console's pages. Values are masked unless they are added as verbatim. */
final class ConsoleJson extends LinkedHashMap<String, @Nullable Object> {
    private static final long serialVersionUID = 1;

    ConsoleJson with(String name, @Nullable Object value) {
        return verbatim(name, Secrets.maskAll(value));
    }

    /** Adds a value that is already masked, or an identifier that the page sends back. */
    ConsoleJson verbatim(String name, @Nullable Object value) {
        put(name, value);
        return this;
    }
}
