/**
 * Implements MicroProfile Fault Tolerance on Reknit's policies, as a CDI interceptor. Start reading at {@link
 * dev.reknit.microprofile.FaultToleranceExtension}.
 */
@NullMarked
package dev.reknit.microprofile;

import org.jspecify.annotations.NullMarked;
