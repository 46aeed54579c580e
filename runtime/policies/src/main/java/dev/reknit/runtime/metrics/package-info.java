/**
 * Metrics for exporters: the {@code ft.*} meters of MicroProfile Fault Tolerance 4.1 and others in the same style.
 * Start reading at {@link dev.reknit.runtime.metrics.Metrics}, which lists the
 * {@link dev.reknit.runtime.metrics.Meter}s. {@link dev.reknit.runtime.metrics.Catalogue} defines their types. Each
 * policy has its own meter class, which records values in a {@link dev.reknit.runtime.metrics.MeterSet}.
 */
@NullMarked
package dev.reknit.runtime.metrics;

import org.jspecify.annotations.NullMarked;
