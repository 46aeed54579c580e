/**
 * A soak test that runs all policies at full speed from several threads, with random faults and a changing
 * configuration, and then checks that all counts agree. Start reading at {@link dev.reknit.soak.Soak}.
 */
@NullMarked
package dev.reknit.soak;

import org.jspecify.annotations.NullMarked;
