/**
 * How a command ends: its exit code, and the message of a failure. Start reading at
 * {@link dev.reknit.cli.exit.ExitCode}.
 */
@NullMarked
package dev.reknit.cli.exit;

import org.jspecify.annotations.NullMarked;
