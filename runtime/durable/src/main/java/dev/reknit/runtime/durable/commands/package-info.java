/**
 * Keeps the log of an object replayable if it logs commands.
 * Start reading at {@link dev.reknit.runtime.durable.commands.CommandJournal}.
 */
@NullMarked
package dev.reknit.runtime.durable.commands;

import org.jspecify.annotations.NullMarked;
