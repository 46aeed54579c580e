/**
 * Logs and restores the mutable keys of tracked maps and sets, and decides when a whole table is copied instead.
 * Start reading at {@link dev.reknit.runtime.state.keys.TableLog}.
 *
 * <p>The tracked collections implement {@code KeyedTable}. This package may use {@code copy} and the packages below
 * that.
 */
@NullMarked
package dev.reknit.runtime.state.keys;

import org.jspecify.annotations.NullMarked;
