/**
 * The store of one process. Start reading at {@link dev.reknit.jdbc.folder.JdbcFolder}: a folder whose files are rows,
 * so that journal, snapshots, encryption and command line are those of a store on a disk.
 * {@link dev.reknit.jdbc.folder.WriteChain} handles outages and failovers.
 */
@NullMarked
package dev.reknit.jdbc.folder;

import org.jspecify.annotations.NullMarked;
