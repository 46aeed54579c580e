/**
 * The building blocks of random programs, and the queries that compare their two versions. Start reading at
 * {@link dev.reknit.programs.Program}.
 */
@NullMarked
package dev.reknit.programs;

import org.jspecify.annotations.NullMarked;
