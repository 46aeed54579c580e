package dev.reknit.runtime.config;

import java.util.List;
import java.util.stream.Collectors;

/** Thrown for an invalid setting. The message names the key, the value, where it was set, and the values allowed. */
public final class SettingException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /** Whether the value was rejected as ambiguous. */
    private final boolean doubtful;

    /**
     * Creates an exception.
     *
     * @param reason what is wrong, and what is allowed
     * @hidden Internal; not part of the API.
     */
    public SettingException(Setting setting, String reason) {
        super(setting + ": " + reason);
        doubtful = false;
    }

    /** Creates an exception from the failure to parse the value. */
    SettingException(Setting setting, IllegalArgumentException refused) {
        super(setting + ": " + refused.getMessage(), refused);
        doubtful = refused instanceof DoubtfulValueException;
    }

    /**
     * Creates an exception for values that are invalid for a method; the message names them.
     *
     * @hidden Internal; not part of the API.
     */
    public SettingException(String message, IllegalArgumentException refused) {
        super(message, refused);
        doubtful = false;
    }

    private SettingException(List<SettingException> several) {
        super(several.stream().map(Throwable::getMessage).collect(Collectors.joining("; ")), several.get(0));
        doubtful = several.stream().allMatch(SettingException::isDoubtful);
    }

    /**
     * Throws one exception that combines those in a list, unless it is empty.
     *
     * @hidden Internal; not part of the API.
     */
    public static void throwAny(List<SettingException> collected) {
        if (!collected.isEmpty()) {
            throw collected.size() == 1 ? collected.get(0) : new SettingException(collected);
        }
    }

    /**
     * Returns whether the value is ambiguous, rather than simply invalid.
     *
     * @hidden Internal; not part of the API.
     */
    public boolean isDoubtful() {
        return doubtful;
    }
}
