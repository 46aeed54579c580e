/**
 * Statements, dialects, tables and the classification of errors. Start reading at {@link dev.reknit.jdbc.sql.Sql}. The
 * SQL that is specific to a database is in its {@link dev.reknit.jdbc.sql.DialectSql}.
 */
@NullMarked
package dev.reknit.jdbc.sql;

import org.jspecify.annotations.NullMarked;
