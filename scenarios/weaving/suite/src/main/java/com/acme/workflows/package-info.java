/** A workflow with each kind of step. Start reading at {@link com.acme.workflows.Order}. */
@NullMarked
package com.acme.workflows;

import org.jspecify.annotations.NullMarked;
