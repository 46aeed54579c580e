/**
 * Parses and opens the stores, repositories, sites and keys that arguments name. Start reading at
 * {@link dev.reknit.cli.location.StoreLocation}.
 */
@NullMarked
package dev.reknit.cli.location;

import org.jspecify.annotations.NullMarked;
