package dev.reknit.runtime.event;

/**
 * Identifies the condition that an event reports. The {@linkplain #name name} is stable across releases, so alerts and
 * tests should match it rather than the headline.
 *
 * <p>Reknit's codes are the constants of {@link Kind}, {@link StoreCode}, {@link WeaveCode}, {@link RuntimeCode} and of
 * similar enums in the extensions. Compare them with {@code ==}. Later releases add constants.
 */
public interface EventCode {
    /** Returns the code as the log shows it, such as {@code BACKUP_FAILED}. */
    String name();

    /** Returns the name of the logger, without the prefix {@code reknit.}. */
    String topic();

    /** Returns the log level. */
    Severity severity();

    /** Returns the headline, which contains no values. */
    String message();
}
