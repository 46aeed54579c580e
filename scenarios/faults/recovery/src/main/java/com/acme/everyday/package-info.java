/**
 * Typical application classes, and the operations that test programs perform on them. Start reading at
 * {@link com.acme.everyday.Everyday}.
 */
@NullMarked
package com.acme.everyday;

import org.jspecify.annotations.NullMarked;
