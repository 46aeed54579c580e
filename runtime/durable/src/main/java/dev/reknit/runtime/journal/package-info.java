/**
 * The gates and journal records of {@link dev.reknit.Journaled} methods, whose calls are durable when they return.
 * Start reading at {@link dev.reknit.runtime.journal.commands.JournalGate}, the constant of such a method.
 */
@NullMarked
package dev.reknit.runtime.journal;

import org.jspecify.annotations.NullMarked;
