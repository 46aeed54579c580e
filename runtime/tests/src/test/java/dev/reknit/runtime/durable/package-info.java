/**
 * Durable objects on failing disks and in crashing processes; start reading at
 * {@link dev.reknit.runtime.durable.Stock}.
 */
@NullMarked
package dev.reknit.runtime.durable;

import org.jspecify.annotations.NullMarked;
