/**
 * Transfers between accounts that stay atomic through any crash. Start reading at
 * {@link dev.reknit.samples.banktransfer.Bank}; {@link dev.reknit.samples.banktransfer.Torture} kills the process while
 * many threads move money.
 */
@NullMarked
package dev.reknit.samples.banktransfer;

import org.jspecify.annotations.NullMarked;
