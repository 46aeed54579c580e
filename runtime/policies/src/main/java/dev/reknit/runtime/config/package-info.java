/**
 * The configuration that files, system properties, environment variables and the API apply to annotations. Start
 * reading at {@link dev.reknit.runtime.config.Configuration}; {@link dev.reknit.runtime.config.Overrides} has the
 * settings of one method. The package knows policies only by their annotations.
 */
@NullMarked
package dev.reknit.runtime.config;

import org.jspecify.annotations.NullMarked;
