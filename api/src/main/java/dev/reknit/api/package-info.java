/** The list of supported types and the baseline of the compatibility check. Start reading at {@link SupportedTypes}. */
@NullMarked
package dev.reknit.api;

import org.jspecify.annotations.NullMarked;
