/**
 * The data behind the pages of {@code reknit console}. Start reading at
 * {@link dev.reknit.cli.console.ConsoleSession}.
 */
@NullMarked
package dev.reknit.cli.console;

import org.jspecify.annotations.NullMarked;
