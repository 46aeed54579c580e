/**
 * Access to a running application over its local JMX connector. Start reading at
 * {@link dev.reknit.cli.process.LiveProcess}.
 */
@NullMarked
package dev.reknit.cli.process;

import org.jspecify.annotations.NullMarked;
