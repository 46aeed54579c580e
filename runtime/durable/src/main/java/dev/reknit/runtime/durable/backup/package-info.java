/**
 * Ties scheduled backups to the life cycle of a store. Start reading at
 * {@link dev.reknit.runtime.durable.backup.BackupExtension}.
 */
@NullMarked
package dev.reknit.runtime.durable.backup;

import org.jspecify.annotations.NullMarked;
