/**
 * Text for a terminal: escaping, widths and tables. Start reading at {@link dev.reknit.cli.text.Texts}.
 */
@NullMarked
package dev.reknit.cli.text;

import org.jspecify.annotations.NullMarked;
