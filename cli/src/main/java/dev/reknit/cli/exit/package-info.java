/**
 * How a command ends: {@link dev.reknit.cli.exit.ExitCode}, and the message of a failure.
 */
@NullMarked
package dev.reknit.cli.exit;

import org.jspecify.annotations.NullMarked;
