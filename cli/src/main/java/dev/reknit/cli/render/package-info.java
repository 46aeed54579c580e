/**
 * Renders journals, findings, workflow runs and progress for commands and the console. Start reading at
 * {@link dev.reknit.cli.render.LogText}.
 */
@NullMarked
package dev.reknit.cli.render;

import org.jspecify.annotations.NullMarked;
