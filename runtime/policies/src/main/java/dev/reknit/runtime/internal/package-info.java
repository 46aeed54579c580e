/**
 * Code that Reknit's modules share and applications must not use. Start reading at {@link
 * dev.reknit.runtime.internal.Locations}, the parser of paths and URLs.
 */
@NullMarked
package dev.reknit.runtime.internal;

import org.jspecify.annotations.NullMarked;
