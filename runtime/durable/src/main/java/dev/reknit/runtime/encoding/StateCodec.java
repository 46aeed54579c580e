package dev.reknit.runtime.encoding;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Saves an immutable third-party class that is neither woven nor built in, by converting it to and from simple values.
 * A value is written once for each reference to it. Found by {@link java.util.ServiceLoader}. Must be thread-safe.
 *
 * <pre>{@code
 * public final class MoneyCodec implements StateCodec<Money> {
 *     public Class<Money> type() { return Money.class; }
 *     public String name() { return "money"; }
 *     public int version() { return 2; }
 *     public List<Object> parts(Money money) { return List.of(money.amount(), money.currency()); }
 *     public Money value(List<Object> parts, int version) {
 *         Currency currency = version == 1 ? EUR : (Currency) parts.get(1);
 *         return Money.of((BigDecimal) parts.get(0), currency);
 *     }
 * }
 * }</pre>
 *
 * @param <T> the class
 * @apiNote SPI, for authors of extensions.
 */
public interface StateCodec<T> {
    /** Returns the class. The codec is not used for its subclasses. */
    Class<T> type();

    /** Returns the name of the class in the store. It must never change. */
    String name();

    /** Returns the version, 1 or more. Increase it when the parts change. */
    int version();

    /** Decomposes a value into strings, boxed numbers, enum constants and other immutable values; null is allowed. */
    List<@Nullable Object> parts(T value);

    /**
     * Rebuilds a value from its parts.
     *
     * @param version the version of the codec that wrote the parts
     */
    T value(List<@Nullable Object> parts, int version);
}
