/** Decides which fields are state. Start reading at {@link dev.reknit.runtime.state.fields.FieldRole}. */
@NullMarked
package dev.reknit.runtime.state.fields;

import org.jspecify.annotations.NullMarked;
