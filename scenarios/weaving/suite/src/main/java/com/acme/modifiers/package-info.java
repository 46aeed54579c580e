/** Annotations that modify a policy. Start reading at {@link com.acme.modifiers.Modified}. */
@NullMarked
package com.acme.modifiers;

import org.jspecify.annotations.NullMarked;
