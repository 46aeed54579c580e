/**
 * The store that several processes use together. Start reading at
 * {@link dev.reknit.jdbc.shared.JdbcSharedStore}.
 */
@NullMarked
package dev.reknit.jdbc.shared;

import org.jspecify.annotations.NullMarked;
