/**
 * The command line: {@code java -jar reknit.jar}. Start reading at {@link dev.reknit.cli.Reknit}, which lists the
 * commands. Each package uses only those after it: {@code command}, {@code console}, {@code repair}, {@code render},
 * {@code process}, {@code inspect}, {@code location}, {@code state}, {@code text}, {@code exit}. None of them is an API.
 */
@NullMarked
package dev.reknit.cli;

import org.jspecify.annotations.NullMarked;
