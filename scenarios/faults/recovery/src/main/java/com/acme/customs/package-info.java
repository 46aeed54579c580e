/**
 * The second module of the shipping program. It uses nothing of Reknit, and not every release weaves it.
 * Start reading at {@link com.acme.customs.Declaration}.
 */
@NullMarked
package com.acme.customs;

import org.jspecify.annotations.NullMarked;
