/**
 * Small classes that are typical of applications, with several policies each. Start reading at
 * {@link dev.reknit.scenarios.readme.Prices}.
 */
@NullMarked
package dev.reknit.scenarios.readme;

import org.jspecify.annotations.NullMarked;
