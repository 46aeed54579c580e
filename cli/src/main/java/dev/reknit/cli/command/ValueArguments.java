package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.workflow.internal.values.Values;
import java.math.BigDecimal;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The payload or result that an operator gives. Its option names the type, which the text alone would not show. */
final class ValueArguments {
    @Option(names = "--string", paramLabel = "TEXT", description = "A String.")
    private @Nullable String asString;

    @Option(names = "--boolean", paramLabel = "true|false", description = "A boolean.")
    private @Nullable Truth asBoolean;

    @Option(names = "--int", paramLabel = "NUMBER", description = "An int.")
    private @Nullable Integer asInt;

    @Option(names = "--long", paramLabel = "NUMBER", description = "A long.")
    private @Nullable Long asLong;

    @Option(names = "--float", paramLabel = "NUMBER", description = "A float.")
    private @Nullable Float asFloat;

    @Option(names = "--double", paramLabel = "NUMBER", description = "A double.")
    private @Nullable Double asDouble;

    @Option(names = "--decimal", paramLabel = "NUMBER", description = "A BigDecimal.")
    private @Nullable BigDecimal asDecimal;

    @Option(names = "--null", arity = "0", description = "Null, as the result of a step.")
    boolean isNull;

    /** Unlike a boolean option, this rejects an empty text. */
    enum Truth {
        TRUE,
        FALSE
    }

    byte[] encode() {
        if ((asFloat != null && !Float.isFinite(asFloat)) || (asDouble != null && !Double.isFinite(asDouble))) {
            throw new CannotException(
                    "The number of --float or --double is out of range. Pass a finite one, or --decimal.");
        }
        Boolean truth = asBoolean == null ? null : asBoolean == Truth.TRUE;
        return Values.PLAIN.encode(
                Stream.<@Nullable Object>of(asString, truth, asInt, asLong, asFloat, asDouble, asDecimal)
                        .filter(Objects::nonNull)
                        .findAny()
                        .orElse(null));
    }
}
