/**
 * Stores, locks and transactions in a database. Start reading at {@link dev.reknit.jdbc.JdbcFolder}: a folder whose files
 * are rows, so that journal, snapshots, encryption and command line are those of a store on a disk. {@link
 * dev.reknit.jdbc.Database} retries transactions within deadlines, {@link dev.reknit.jdbc.Leases} decides who may write,
 * and {@link dev.reknit.jdbc.WriteChain} handles outages and failovers.
 */
@NullMarked
package dev.reknit.jdbc;

import org.jspecify.annotations.NullMarked;
