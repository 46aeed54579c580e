/**
 * The application's transactions as participants of atomic calls. Start reading at
 * {@link dev.reknit.jdbc.transaction.DecidingTransaction}.
 */
@NullMarked
package dev.reknit.jdbc.transaction;

import org.jspecify.annotations.NullMarked;
