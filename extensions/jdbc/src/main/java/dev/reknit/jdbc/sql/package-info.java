/**
 * Statements, dialects, tables and the classification of errors. Start reading at {@link dev.reknit.jdbc.sql.Sql}.
 */
@NullMarked
package dev.reknit.jdbc.sql;

import org.jspecify.annotations.NullMarked;
