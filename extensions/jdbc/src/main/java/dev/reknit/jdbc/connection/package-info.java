/**
 * Connections with deadlines. Start reading at {@link dev.reknit.jdbc.connection.Database}, which retries
 * transactions after transient failures.
 */
@NullMarked
package dev.reknit.jdbc.connection;

import org.jspecify.annotations.NullMarked;
