/**
 * Copies stores. Between folders and unshared database stores the files are copied; into or out of a shared store, each
 * object and workflow run. Start reading at {@link dev.reknit.cli.copy.Copier}.
 */
@NullMarked
package dev.reknit.cli.copy;

import org.jspecify.annotations.NullMarked;
