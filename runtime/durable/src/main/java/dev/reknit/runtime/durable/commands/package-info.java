/**
 * The journal mode that logs calls instead of their effects. All that replay demands of change detection is here. Start
 * reading at {@link dev.reknit.runtime.durable.commands.CommandJournal}.
 */
@NullMarked
package dev.reknit.runtime.durable.commands;

import org.jspecify.annotations.NullMarked;
