/**
 * The journal mode that logs calls instead of their effects. This package contains all the change detection that only
 * replay requires. Start reading at {@link dev.reknit.runtime.durable.commands.CommandJournal}.
 */
@NullMarked
package dev.reknit.runtime.durable.commands;

import org.jspecify.annotations.NullMarked;
