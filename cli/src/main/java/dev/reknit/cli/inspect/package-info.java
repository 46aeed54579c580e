/**
 * Reads the objects, journal and workflow runs of a store without changing it. Start reading at
 * {@link dev.reknit.cli.inspect.StoreInventory}.
 */
@NullMarked
package dev.reknit.cli.inspect;

import org.jspecify.annotations.NullMarked;
