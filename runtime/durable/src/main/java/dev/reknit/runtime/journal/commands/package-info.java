/**
 * Logs calls as commands and replays them: for replicas, and on request.
 * Start reading at {@link dev.reknit.runtime.journal.commands.CommandCall}.
 */
@NullMarked
package dev.reknit.runtime.journal.commands;

import org.jspecify.annotations.NullMarked;
