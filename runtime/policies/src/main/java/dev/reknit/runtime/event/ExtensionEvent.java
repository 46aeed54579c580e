package dev.reknit.runtime.event;

import org.jspecify.annotations.Nullable;

/**
 * An event that an extension or an application publishes with {@link dev.reknit.runtime.Environment#publish}: a record,
 * which is logged, recorded and counted like the runtime's own.
 *
 * <pre>{@code
 * public record CacheMissed(Site site, String cache) implements ExtensionEvent {
 *     public String topic() { return "cache"; }
 *     public Severity severity() { return Severity.DEBUG; }
 *     public String message() { return "not in the cache"; }
 *     public void fields(Fields to) {
 *         to.put("method", site);
 *         to.put("cache", cache);
 *     }
 * }
 * }</pre>
 *
 * <p>The flight recorder reads the record's components. In a named module, the record must be public in an exported
 * package, or its package must be open to {@code dev.reknit.policies}. If the record has a component named
 * {@code site}, its log lines are rate-limited separately for each site.
 */
public non-sealed interface ExtensionEvent extends Event {
    @Override
    default Kind kind() {
        return Kind.EXTENSION;
    }

    /**
     * Returns the code, by default the simple class name in upper case: {@code CACHE_MISSED} for {@code CacheMissed}.
     * An override must draw from a fixed set of codes, because the log keeps a rate limit for each.
     */
    @Override
    default EventCode eventCode() {
        return DerivedCode.of(this);
    }

    @Override
    String topic();

    @Override
    Severity severity();

    @Override
    String message();

    @Override
    default @Nullable ClassLoader loader() {
        return getClass().getClassLoader();
    }
}
