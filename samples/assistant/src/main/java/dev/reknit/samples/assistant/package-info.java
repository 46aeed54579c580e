/** A service that calls language models for several tenants. Start reading at {@link Assistant}. */
@NullMarked
package dev.reknit.samples.assistant;

import org.jspecify.annotations.NullMarked;
