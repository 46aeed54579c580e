/**
 * Reads the past states of objects from stores and backups, without live objects or the application's classes.
 * Start reading at {@link dev.reknit.runtime.durable.history.Timeline}.
 */
@NullMarked
package dev.reknit.runtime.durable.history;

import org.jspecify.annotations.NullMarked;
