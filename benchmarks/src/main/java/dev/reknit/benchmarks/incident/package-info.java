/** Measures how many calls a guard gets answered during an incident. Start reading at {@code IncidentsRun}. */
@NullMarked
package dev.reknit.benchmarks.incident;

import org.jspecify.annotations.NullMarked;
