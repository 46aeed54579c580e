/**
 * The steps of {@code reknit repair} and {@code reknit restore} that write a store. Start reading at
 * {@link dev.reknit.cli.repair.StoreRestoration}.
 */
@NullMarked
package dev.reknit.cli.repair;

import org.jspecify.annotations.NullMarked;
