/**
 * One class for each command, with its options. {@link dev.reknit.cli.command.ListCommand} is a short example.
 */
@NullMarked
package dev.reknit.cli.command;

import org.jspecify.annotations.NullMarked;
