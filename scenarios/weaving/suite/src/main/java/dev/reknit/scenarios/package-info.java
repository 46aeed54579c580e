/**
 * Plain annotated classes that are woven in every supported way and then run through the same tests. Start reading at
 * {@link dev.reknit.scenarios.Script}, which controls when their methods fail. Each subpackage covers one aspect of
 * classes.
 */
@NullMarked
package dev.reknit.scenarios;

import org.jspecify.annotations.NullMarked;
