/**
 * The API of the database extension, and its service providers. Each package below uses only those before it:
 * {@code sql}, {@code connection}, {@code lease}, {@code folder}, {@code shared}, {@code transaction}, {@code workflow}.
 * Start reading at {@link dev.reknit.jdbc.JdbcStoreProvider} for stores, and at {@link dev.reknit.jdbc.AtomicDataSource}
 * for transactions.
 */
@NullMarked
package dev.reknit.jdbc;

import org.jspecify.annotations.NullMarked;
