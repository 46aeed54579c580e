/**
 * Each contender's implementation of stored records, maps and calls. Start reading at
 * {@link dev.reknit.benchmarks.store.Journal}, then {@link dev.reknit.benchmarks.store.Archive}.
 */
@NullMarked
package dev.reknit.benchmarks.store;

import org.jspecify.annotations.NullMarked;
