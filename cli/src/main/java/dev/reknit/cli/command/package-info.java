/**
 * One class for each command, with its options. Start reading at {@link dev.reknit.cli.command.ListCommand}, a short
 * example.
 */
@NullMarked
package dev.reknit.cli.command;

import org.jspecify.annotations.NullMarked;
