/**
 * The web server of {@code reknit console}; its pages are this package's resources. The command line supplies the data.
 * Start reading at {@link dev.reknit.console.ConsoleServer}.
 */
@NullMarked
package dev.reknit.console;

import org.jspecify.annotations.NullMarked;
