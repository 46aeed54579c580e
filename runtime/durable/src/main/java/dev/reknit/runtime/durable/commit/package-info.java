/**
 * Commits journaled and atomic calls as redo records. It does not use command logging.
 * Start reading at {@link dev.reknit.runtime.durable.commit.Commit}.
 */
@NullMarked
package dev.reknit.runtime.durable.commit;

import org.jspecify.annotations.NullMarked;
