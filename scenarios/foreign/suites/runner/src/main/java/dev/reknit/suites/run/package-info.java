/**
 * Code that runs inside the JVM of a test suite, executes the tests and records the result of each. Start reading at
 * {@link dev.reknit.suites.run.Runner}.
 */
@NullMarked
package dev.reknit.suites.run;

import org.jspecify.annotations.NullMarked;
