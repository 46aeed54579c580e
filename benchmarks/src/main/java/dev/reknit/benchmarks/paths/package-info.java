/**
 * Measures calls that have a setting, and calls that are rejected. Start reading at
 * {@link dev.reknit.benchmarks.paths.CallPaths}.
 */
@NullMarked
package dev.reknit.benchmarks.paths;

import org.jspecify.annotations.NullMarked;
