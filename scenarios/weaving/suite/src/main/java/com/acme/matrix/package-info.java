/**
 * Each policy in each position where Java allows its annotation. Start reading at {@link com.acme.matrix.Cell}. The
 * package name is outside Reknit's, so that the class file of an unannotated class does not mention Reknit.
 */
@NullMarked
package com.acme.matrix;

import org.jspecify.annotations.NullMarked;
